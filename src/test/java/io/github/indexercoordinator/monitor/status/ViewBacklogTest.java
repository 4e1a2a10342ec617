package io.github.indexercoordinator.monitor.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.monitor.status.ViewBacklog.Fault;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class ViewBacklogTest {
    @ParameterizedTest
    @EnumSource(names = {"VERSION_AHEAD", "FAR_BEHIND", "WORKING_ALONE"})
    void remedyForAViewFaultNamesTheCoordinatorsReindexCommand(Fault fault) {
        assertThat(fault.remedy("price")).endsWith("indexer-coordinator reindex price");
    }

    @Test
    void remedyAdvisesAReindexAfterAResetOnlyIfNoRebuildStarts() {
        assertThat(Fault.WORKING_ALONE.remedy("price"))
                .containsSubsequence("indexer:reset price", "automatically", "If no rebuild", "reindex price");
    }
}
