package io.github.indexercoordinator.cli.reindex;

import static io.github.indexercoordinator.cli.reindex.ReindexScope.askShop;

import io.github.indexercoordinator.cli.client.StoreSession;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Tracks the jobs whose last run was deferred because a different process held an application lock. These jobs must not
 * be triggered again yet.
 */
final class DeferredRebuilds {
    /**
     * How many polls a job waits if no holder of the application lock is found. This limits how often the job runs when
     * the lock is visible only to PHP.
     */
    private static final int POLLS_WITHOUT_HOLDER = 15;

    private final StoreSession session;
    private final ReindexScope scope;
    private final ReindexProgress progress;
    /** For each job, how many more polls must find no holder before it may run again. */
    private final Map<String, Integer> remainingPolls = new HashMap<>();

    private final Set<String> printed = new HashSet<>();

    DeferredRebuilds(StoreSession session, ReindexScope scope, ReindexProgress progress) {
        this.session = session;
        this.scope = scope;
        this.progress = progress;
    }

    void add(String job) {
        remainingPolls.put(job, POLLS_WITHOUT_HOLDER);
    }

    boolean contains(String job) {
        return remainingPolls.containsKey(job);
    }

    /** Prints what each job waits for, and removes the jobs that may run again. */
    void refresh() throws Exception {
        if (remainingPolls.isEmpty()) {
            return;
        }
        Map<String, String> holders = askShop(session, scope.shop()::lockHolders);
        for (String job : List.copyOf(remainingPolls.keySet())) {
            Optional<String> locked = scope.shop().rebuiltBy(job).stream()
                    .filter(holders::containsKey)
                    .findFirst();
            if (locked.isPresent()) {
                sayOnce("waiting for " + holders.get(locked.get()) + ", which holds the application lock of "
                        + locked.get());
                remainingPolls.put(job, 1);
            } else if (remainingPolls.merge(job, -1, Integer::sum) == 0) {
                remainingPolls.remove(job);
            } else {
                sayOnce("waiting for an application lock of another process; see logs " + job);
            }
        }
    }

    private void sayOnce(String text) {
        if (printed.add(text)) {
            progress.say(text);
        }
    }
}
