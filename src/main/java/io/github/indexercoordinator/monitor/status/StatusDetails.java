package io.github.indexercoordinator.monitor.status;

import io.github.indexercoordinator.lock.LockStatus;
import io.vertx.core.Future;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The parts of a status report that no health rule needs, and that a {@link FleetSnapshot} therefore lacks. */
public interface StatusDetails {
    /** By job, the skipped triggers of the last 24 hours on all nodes. Empty if they are unknown. Never fails. */
    Future<Optional<Map<String, Long>>> skips(Instant now);

    /** The named socket locks that are held. Never fails. */
    Future<List<LockStatus>> programs();

    /** The Magento backlog of each given job that has one. Never fails. */
    Future<Map<String, ViewBacklog>> backlogs(Set<String> jobs);
}
