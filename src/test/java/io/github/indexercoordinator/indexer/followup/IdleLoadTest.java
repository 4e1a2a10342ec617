package io.github.indexercoordinator.indexer.followup;

import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.testing.VirtualFleet;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("gate")
final class IdleLoadTest {
    private static final int JOBS = 150;

    @ParameterizedTest
    @ValueSource(strings = {"retries: [1m]", "schedule: \"0 12 * * *\", catchUp: 1h"})
    void followUpsOfAllJobsCostOneRequestPerPoll(String policy, @TempDir Path folder) throws Exception {
        VirtualFleet fleet = new VirtualFleet(folder);
        String jobs = IntStream.range(0, JOBS)
                .mapToObj(job -> "job%d: { %s }".formatted(job, policy))
                .collect(Collectors.joining(", "));
        fleet.start("indexers: { " + jobs + " }", "web1");
        fleet.advanceSeconds(30);
        fleet.store().requests.set(0);

        fleet.advanceSeconds(60);

        // Each job also polls for a pending run once per TTL.
        assertThat(fleet.store().requests).hasValue(60 + JOBS);
    }

    @Test
    void restrictedJobsShareOneRequestPerPoll(@TempDir Path folder) throws Exception {
        VirtualFleet fleet = new VirtualFleet(folder);
        String jobs = IntStream.range(0, JOBS)
                .mapToObj("job%d: { nodes: [web1] }"::formatted)
                .collect(Collectors.joining(", "));
        fleet.start("jobs: { " + jobs + " }", "web1");
        fleet.advanceSeconds(30);
        fleet.store().requests.set(0);

        fleet.advanceSeconds(60);

        assertThat(fleet.store().requests).hasValue(24 + JOBS);
    }
}
