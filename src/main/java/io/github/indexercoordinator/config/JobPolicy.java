package io.github.indexercoordinator.config;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Where a job runs, what follows its runs, and how it is monitored.
 *
 * @param waitForChildren how long child processes may continue under the lock after the main process exits by itself
 * @param onInterrupt whether an interrupted run is repeated
 * @param retries the delay before each further attempt after a failure
 * @param catchUp the maximum age of a missed schedule slot that is still run; zero disables catch-up
 * @param after the jobs whose success triggers this job, and {@code index:NAME} for each Magento index whose change
 *     does; all exist, and they form no cycle
 * @param nodes the nodes that may run the job
 * @param expectEvery the longest expected time between two starts; empty if it follows from the schedule
 * @param ping the URL of an external monitor, or {@link Secret#NONE}
 * @param hungAfter when a run is reported as hung; zero for never, and empty to derive it from earlier runs
 * @param expectSchedules when something else triggers the job; they replace {@code expectEvery}
 * @param successCodes the exit codes that count as success
 * @param enabled false if nodes start no run of the job
 * @param description one line of plain text for operators; may be empty
 * @param envFiles the files with further variables, relative to the job's directory
 * @param earlyTakeover whether a restarted node may free the locks of a run that died with its previous process;
 *     true states that the job's work ends with its local processes and its statements on {@code mysql.uri}
 * @param maskFiles the files whose secrets are masked in the job's output, relative to its directory; empty if
 *     the default files apply
 * @param warnOnOutput whether the output of a successful command opens a problem
 * @param failures the number of consecutive failures after which the job is reported; empty for that of {@code notify}
 * @param requiredVariables the variables that the shell line needs, and that an env file may supply or clear
 */
public record JobPolicy(
        Duration waitForChildren,
        OnInterrupt onInterrupt,
        List<Duration> retries,
        Duration catchUp,
        List<String> after,
        NodeSelector nodes,
        Optional<Duration> expectEvery,
        Secret ping,
        Optional<Duration> hungAfter,
        List<Schedule> expectSchedules,
        List<Integer> successCodes,
        boolean enabled,
        String description,
        List<String> envFiles,
        boolean earlyTakeover,
        Optional<List<String>> maskFiles,
        boolean warnOnOutput,
        Optional<Integer> failures,
        List<String> requiredVariables) {
    /** The policy of a job that sets none of these keys. */
    public static final JobPolicy DEFAULT = new JobPolicy(
            Duration.ofSeconds(5),
            OnInterrupt.FAIL,
            List.of(),
            Duration.ZERO,
            List.of(),
            NodeSelector.ALL,
            Optional.empty(),
            Secret.NONE,
            Optional.empty(),
            List.of(),
            List.of(0),
            /* enabled= */ true,
            "",
            List.of(),
            /* earlyTakeover= */ false,
            Optional.empty(),
            /* warnOnOutput= */ false,
            Optional.empty(),
            List.of());

    JobPolicy disabled() {
        return new JobPolicy(
                waitForChildren,
                onInterrupt,
                retries,
                catchUp,
                after,
                nodes,
                expectEvery,
                ping,
                hungAfter,
                expectSchedules,
                successCodes,
                /* enabled= */ false,
                description,
                envFiles,
                earlyTakeover,
                maskFiles,
                warnOnOutput,
                failures,
                requiredVariables);
    }
}
