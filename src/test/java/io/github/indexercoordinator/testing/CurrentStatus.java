package io.github.indexercoordinator.testing;

import static io.github.indexercoordinator.testing.Eventually.eventually;

import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;

/**
 * Reads a report from {@code GET /api/status} that the node evaluated after {@link #read} was called. A busy node
 * responds with its previous report, so a single request cannot show that a problem is absent.
 */
public final class CurrentStatus {
    /** The first report can be old, and the evaluation of the second can have started before the call. */
    private static final int REPORTS = 3;

    private CurrentStatus() {}

    /**
     * Returns the first report that is certain to be current.
     *
     * @param request returns the body of one response
     * @throws AssertionError if the node evaluates no such report within a minute
     */
    public static JsonObject read(Callable<String> request) throws Exception {
        List<JsonObject> reports = new ArrayList<>();
        eventually("the node evaluates a current report", () -> {
            JsonObject report = new JsonObject(request.call());
            String at = Objects.requireNonNull(report.getString("at"), report::encode);
            if (reports.stream().noneMatch(earlier -> at.equals(earlier.getString("at")))) {
                reports.add(report);
            }
            return reports.size() == REPORTS;
        });
        return reports.get(REPORTS - 1);
    }
}
