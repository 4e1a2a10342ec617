package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.compatibility.MagentoScenario.DEFERRED_REBUILD;
import static io.github.indexercoordinator.compatibility.MagentoScenario.DUE_REPAIR;
import static io.github.indexercoordinator.compatibility.MagentoScenario.DUE_REPAIR_OF_A_SUSPENDED_INDEX;
import static io.github.indexercoordinator.compatibility.MagentoScenario.ENDED_COLLISION;
import static io.github.indexercoordinator.compatibility.MagentoScenario.KILLED_PURGE_OF_A_REPAIR;
import static io.github.indexercoordinator.compatibility.MagentoScenario.KILLED_REBUILD;
import static io.github.indexercoordinator.compatibility.MagentoScenario.KILLED_REPAIR;
import static io.github.indexercoordinator.compatibility.MagentoScenario.OVERLAP_WITH_A_DEPENDENT;
import static io.github.indexercoordinator.compatibility.MagentoScenario.OVERLAP_WITH_A_SOURCE;
import static io.github.indexercoordinator.compatibility.MagentoScenario.UNENDED_COLLISION;
import static io.github.indexercoordinator.compatibility.MagentoScenario.UNREPAIRED_INDEX;
import static io.github.indexercoordinator.compatibility.MagentoScripts.PRICE;
import static io.github.indexercoordinator.compatibility.MagentoScripts.RULE;
import static io.github.indexercoordinator.compatibility.MagentoScripts.SEARCH;
import static io.github.indexercoordinator.compatibility.MagentoScripts.STOCK;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;

/** The rebuilds and repairs that one version leaves are completed after an upgrade or a rollback. A repair rebuilds an index again because a manual reindex overlapped its rebuild. */
@Tag("slow")
final class MagentoRepairsIT {

    @ParameterizedTest
    @Handover.Of(KILLED_REBUILD)
    void killedRebuildIsRepeated(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);
        php.shop().change(PRICE, 2);
        php.resetKilledRebuild();

        php.rebuild(0);
        php.updateViews();

        assertThat(php.shop().rebuilds()).containsExactly("rebuild " + PRICE);
        assertThat(php.shop().trace())
                .contains("purge all_" + PRICE)
                .containsSubsequence("rebuild " + PRICE, "index " + SEARCH + " 2", "purge cat_p_2");
        assertSettled(php);
    }

    @ParameterizedTest
    @Handover.Of(DEFERRED_REBUILD)
    void rebuildThatHasWaitedForItsSourceDoesNotWaitAgain(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);
        assertThat(php.shop().database().state(SEARCH)).isEqualTo("invalid");

        php.rebuild(0);

        assertThat(php.shop().database().state(SEARCH)).isEqualTo("valid");
    }

    @ParameterizedTest
    @Handover.Of(OVERLAP_WITH_A_SOURCE)
    void outdatedIndexIsRepairedOnceItsSourceIsValid(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);
        assertThat(php.rebuildsUntilQuiet()).isEmpty();

        php.shop().setStatus(STOCK, "valid");

        assertThat(php.rebuildsUntilQuiet()).containsExactly(PRICE, SEARCH);
        assertSettled(php);
    }

    @ParameterizedTest
    @Handover.Of(DUE_REPAIR)
    void dueRepairIsCarriedOut(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);

        assertThat(php.rebuildsUntilQuiet()).containsExactly(PRICE, SEARCH);
        assertSettled(php);
    }

    @ParameterizedTest
    @Handover.Of(DUE_REPAIR_OF_A_SUSPENDED_INDEX)
    void suspendedIndexIsRepairedOnceItIsResumed(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);

        php.shop().setStatus(PRICE, "valid");

        assertThat(php.updateViews()).contains(PRICE + ": invalidated, because a rebuild by another process");
        assertThat(php.rebuildsUntilQuiet()).containsExactly(PRICE, SEARCH);
        assertSettled(php);
    }

    @ParameterizedTest
    @Handover.Of(OVERLAP_WITH_A_DEPENDENT)
    void indexThatBothVersionsRecordedAsOutdatedIsRepairedOnce(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);
        php.shop().setStatus(PRICE, "invalid");
        assertThat(php.rebuildsUntilQuiet()).containsExactly(PRICE);

        php.shop().setStatus(SEARCH, "valid");

        assertThat(php.rebuildsUntilQuiet()).containsExactly(SEARCH);
        assertSettled(php);
    }

    @ParameterizedTest
    @Handover.Of({KILLED_REPAIR, KILLED_PURGE_OF_A_REPAIR})
    void killedRepairIsCompleted(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);
        php.resetKilledRebuild();

        assertThat(php.rebuildsUntilQuiet()).containsExactly(PRICE, SEARCH);
        assertThat(php.shop().trace()).contains("purge all_" + PRICE, "purge all_" + SEARCH);
        assertSettled(php);
    }

    @ParameterizedTest
    @Handover.Of({ENDED_COLLISION, UNENDED_COLLISION})
    void collisionOnASharedIndexIsRepaired(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);

        assertThat(php.rebuildsUntilQuiet()).containsExactly(RULE, PRICE, SEARCH);
        assertSettled(php);
    }

    /** 0.9.0 has rebuilt search three times, each during a periodic reindex. It does not limit the number of repairs. */
    @Test
    void upgradeStopsEndlessIndexRepairs(@TempDir Path root) throws Exception {
        MagentoScripts php = Handover.upgrade(
                Release.V0_9.fixture("magento-endless-repairs.sql"), MagentoShop.STOREFRONT.open(root));

        assertThat(php.rebuildsUntilQuiet()).containsExactly(SEARCH, SEARCH);
        assertThat(records(php)).containsExactly("unrepaired_" + SEARCH);
    }

    @ParameterizedTest
    @Handover.Of(UNREPAIRED_INDEX)
    void unrepairedIndexStaysRecordedUntilItIsRebuilt(Handover handover, @TempDir Path root) throws Exception {
        MagentoScripts php = handover.takeOver(root);
        assertThat(php.rebuildsUntilQuiet()).isEmpty();
        assertThat(records(php)).containsExactly("unrepaired_" + SEARCH);

        php.shop().setStatus(SEARCH, "invalid");

        assertThat(php.rebuildsUntilQuiet()).containsExactly(SEARCH);
        assertSettled(php);
    }

    private static void assertSettled(MagentoScripts php) throws Exception {
        assertThat(php.rebuildsUntilQuiet()).isEmpty();
        assertThat(records(php)).isEmpty();
    }

    private static List<String> records(MagentoScripts php) throws Exception {
        return php.flags().stream()
                .filter(flag -> flag.matches("(outdated|pending_rebuild|due_repair|collision|unrepaired)_.*"))
                .toList();
    }
}
