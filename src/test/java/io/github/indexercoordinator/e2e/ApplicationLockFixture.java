package io.github.indexercoordinator.e2e;

import io.github.indexercoordinator.testing.PhpRun;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A shop with Magento's application lock, in which a test can hold a manual reindex. */
abstract class ApplicationLockFixture extends ReindexFixture {
    private final List<PhpRun> manual = new ArrayList<>();

    @BeforeEach
    void useApplicationLock() throws Exception {
        shop.set("application-lock", "on");
    }

    @AfterEach
    void killManualRebuilds() {
        manual.forEach(PhpRun::kill);
    }

    void startManualRebuild(String index) throws Exception {
        shop.set("fault-manual-" + index, "pause");
        manual.add(shop.reindexManually(index));
    }

    void holdManualRebuild(String index) throws Exception {
        startManualRebuild(index);
        shop.awaitTrace("pause manual-" + index);
    }
}
