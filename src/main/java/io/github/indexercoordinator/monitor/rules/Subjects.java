package io.github.indexercoordinator.monitor.rules;

import io.github.indexercoordinator.config.Configuration.MagentoSettings;
import io.github.indexercoordinator.config.ReservedSubjects;
import io.github.indexercoordinator.lock.Deployment;
import io.github.indexercoordinator.monitor.fleet.Problem;
import io.github.indexercoordinator.monitor.fleet.members.Member;
import io.github.indexercoordinator.monitor.fleet.snapshot.FleetSnapshot;
import io.github.indexercoordinator.monitor.fleet.snapshot.StoreStatus;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Defines and checks the subjects of problems. A subject names what a problem is about, such as a job or a node. */
public final class Subjects {
    /** Magento's cron as a whole. */
    public static final String CRON = "cron";

    /** The Magento cron jobs that are not listed individually. */
    public static final String MORE_CRON_JOBS = "cron_jobs";

    static final String FLEET = "fleet";

    /** The prefix of a subject that names a kind of shared record. */
    static final String RECORDS_PREFIX = "records:";

    private Subjects() {}

    /** The subject of a problem with the lock of a job, a group or the deployment. */
    static String ofLock(String lock) {
        return lock.equals(Deployment.LOCK) ? ExecFailedRule.SUBJECT : lock;
    }

    /**
     * Describes what else a silence of this job would mute, such as a node with the same name. Empty if there is
     * nothing else.
     */
    public static Optional<String> sharedWithJob(String name, FleetSnapshot fleet) {
        if (!fleet.configuration().indexers().containsKey(name)) {
            return Optional.empty();
        }
        boolean isNode = fleet.liveNodes().stream().map(Member::name).anyMatch(name::equals);
        return isNode ? Optional.of("the node " + name) : ReservedSubjects.meaning(name, fleet.configuration());
    }

    /** Why a silence for this name would have no effect; empty if it is a job, node, store or current subject. */
    public static Optional<String> whyUnknown(String name, FleetSnapshot fleet, List<Problem> problems) {
        List<String> current =
                problems.stream().map(Problem::subject).distinct().toList();
        boolean known = Stream.of(
                        current.stream(),
                        fleet.configuration().indexers().keySet().stream(),
                        fleet.liveNodes().stream().map(Member::name),
                        fleet.stores().stream().map(StoreStatus::name),
                        fleet.configuration().magento().filter(MagentoSettings::monitorCron).stream()
                                .map(shop -> CRON),
                        Stream.of(ExecFailedRule.SUBJECT, FLEET))
                .flatMap(names -> names)
                .anyMatch(name::equals);
        return known
                ? Optional.empty()
                : Optional.of("unknown subject; name a job, a node, a lock store, deployment or fleet"
                        + (current.isEmpty()
                                ? ""
                                : ". Subjects with problems: "
                                        + String.join(", ", current.subList(0, Math.min(10, current.size())))));
    }
}
