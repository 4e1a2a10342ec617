package io.github.indexercoordinator.indexer;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.IndexerSettings;
import io.github.indexercoordinator.config.JobPolicy;
import io.github.indexercoordinator.config.Limits;
import io.github.indexercoordinator.config.LockKeys;
import io.github.indexercoordinator.event.RunKind;
import io.github.indexercoordinator.guard.GuardedCommand;
import io.github.indexercoordinator.lock.Deployment;
import io.github.indexercoordinator.lock.LastRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The locks for the names that a user gave to {@code exec} or to the local socket, and the terms of their lease.
 *
 * @param locks jobs in configuration order, then groups, then named socket locks. The ledger of the first lock records
 *     the run. For a deployment, the deployment lock comes first, and jobs that are not configured come last.
 * @param lockKey the Redis key of the first of the {@link #named} locks
 * @param groupMembers the jobs of each group among the locks
 * @param successCodes the success codes of the job that the user named first; they apply only to an {@code exec} of
 *     that job alone
 * @param dependents the jobs that run after the job that the user named first; only an {@code exec --slot} triggers
 *     them
 */
public record LockTarget(
        List<String> locks,
        String lockKey,
        LeaseTerms terms,
        Duration waitForChildren,
        Map<String, List<String>> groupMembers,
        List<Integer> successCodes,
        List<String> dependents) {
    private static final Pattern SOCKET_LOCK_NAME = Pattern.compile("[!-~]{1," + Limits.LOCK_NAME_CHARACTERS + "}");

    /** The durations of a lease. They are validated together, so do not mix the values of different jobs. */
    public record LeaseTerms(Duration ttl, Duration heartbeat, Duration killGrace) {
        public static LeaseTerms of(IndexerSettings job) {
            return new LeaseTerms(job.ttl(), job.heartbeat(), job.killGrace());
        }
    }

    /**
     * Resolves job names, {@code group.NAME} and the names of named socket locks. The shortest lease and the longest
     * {@code waitForChildren} apply, among the named jobs and the members of the named groups.
     *
     * @throws IllegalArgumentException if there is no name, or one is malformed
     */
    public static LockTarget of(Configuration configuration, List<String> names) {
        if (names.isEmpty()) {
            throw new IllegalArgumentException("missing lock name; usage: lock SECONDS NAME...");
        }
        Collection<IndexerSettings> jobs = configuration.indexers().values();
        Map<String, List<String>> groups = groupMembers(jobs);
        Set<String> locks = new LinkedHashSet<>(IndexerSettings.lockNames(
                jobs.stream().filter(job -> names.contains(job.id())).toList()));
        names.stream().filter(groups::containsKey).forEach(locks::add);
        List<String> namedSocketLocks = names.stream()
                .filter(name -> !locks.contains(name))
                .map(LockTarget::namedSocketLock)
                .toList();
        locks.addAll(namedSocketLocks);
        groups.keySet().retainAll(locks);

        List<IndexerSettings> affected = jobs.stream()
                .filter(job -> job.lockNames().stream().anyMatch(names::contains))
                .toList();
        List<LeaseTerms> terms =
                new ArrayList<>(affected.stream().map(LeaseTerms::of).toList());
        if (!namedSocketLocks.isEmpty()) {
            var defaults = configuration.lock();
            terms.add(new LeaseTerms(defaults.ttl(), defaults.heartbeat(), defaults.killGrace()));
        }
        return new LockTarget(
                List.copyOf(locks),
                configuration.lockKey(locks.iterator().next()),
                Collections.min(terms, Comparator.comparing(LeaseTerms::ttl)),
                affected.stream()
                        .map(job -> job.policy().waitForChildren())
                        .max(Comparator.naturalOrder())
                        .orElse(Duration.ZERO),
                groups,
                Optional.ofNullable(configuration.indexers().get(names.get(0)))
                        .map(IndexerSettings::policy)
                        .orElse(JobPolicy.DEFAULT)
                        .successCodes(),
                JobPeers.dependents(configuration, names.get(0)));
    }

    /** The locks of {@code exec --all}. The configuration must have a job. */
    public static LockTarget ofAll(Configuration configuration) {
        LockTarget jobs = of(configuration, List.copyOf(configuration.indexers().keySet()));
        List<String> locks =
                Stream.concat(Stream.of(Deployment.LOCK), jobs.locks.stream()).toList();
        return new LockTarget(
                locks, jobs.lockKey, jobs.terms, jobs.waitForChildren, jobs.groupMembers, jobs.successCodes, List.of());
    }

    /** Adds the locks of jobs that the configuration does not have. */
    public LockTarget withJobs(List<String> unconfigured) {
        List<String> all = Stream.concat(locks.stream(), unconfigured.stream()).toList();
        return new LockTarget(all, lockKey, terms, waitForChildren, groupMembers, successCodes, dependents);
    }

    /** The kind of an {@code exec} with these job names and {@code group.NAME}s. */
    public static RunKind execKind(Configuration configuration, List<String> names) {
        boolean oneJob =
                Set.copyOf(names).size() == 1 && configuration.indexers().containsKey(names.get(0));
        return oneJob ? RunKind.EXEC : RunKind.MULTI_EXEC;
    }

    private static Map<String, List<String>> groupMembers(Collection<IndexerSettings> jobs) {
        Map<String, List<String>> members = new HashMap<>();
        for (IndexerSettings job : jobs) {
            for (String group : job.groups()) {
                members.computeIfAbsent(IndexerSettings.lockName(group), first -> new ArrayList<>())
                        .add(job.id());
            }
        }
        return members;
    }

    private static String namedSocketLock(String name) {
        if (!SOCKET_LOCK_NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "a lock name must have 1 to " + Limits.LOCK_NAME_CHARACTERS + " printable ASCII characters");
        }
        return LockKeys.chosen(name);
    }

    /** The lock whose ledger records the run. */
    public String primary() {
        return locks.get(0);
    }

    /** The locks that appear in events, messages and environment variables. The internal deployment lock is omitted. */
    public List<String> named() {
        return primary().equals(Deployment.LOCK) ? locks.subList(1, locks.size()) : locks;
    }

    /**
     * Returns the names of the ledgers that may record the holder of this lock: the lock's own and, for a group, those
     * of its jobs.
     */
    List<String> ledgersOf(String lock) {
        return Stream.concat(Stream.of(lock), groupMembers.getOrDefault(lock, List.of()).stream())
                .toList();
    }

    /** A command that runs under these locks, with the caller's directory and standard streams. */
    public GuardedCommand command(LastRun run, List<String> words) {
        return command(run.id(), CommandEnvironment.of(named().get(0), run, lockKey), words);
    }

    /**
     * Like {@link #command(LastRun, List)}, for a caller whose locks a node holds for it, so that it knows only the
     * run's id and environment variables.
     */
    public GuardedCommand command(String runId, Map<String, String> variables, List<String> words) {
        return new GuardedCommand(
                runId,
                words,
                Optional.empty(),
                variables,
                terms.killGrace(),
                GuardedCommand.Streams.INHERITED,
                waitForChildren);
    }
}
