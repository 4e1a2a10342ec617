package io.github.indexercoordinator.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.indexercoordinator.trigger.KnownJobs;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class NamedIndexersTest {
    private static final KnownJobs KNOWN = new KnownJobs(List.of("price", "stock"));

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "nosuch | ; configured jobs: price, stock",
                "5m     | ; use --wait=5m (the = is required)",
                "stick  | ''"
            })
    void unknownJobNameGetsASuitableHint(String name, String hint) {
        assertEquals(hint, NamedIndexers.hint(name, KNOWN));
    }
}
