package io.github.indexercoordinator.magento.plan;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The results of one or more passes, as {@code PassReport.php} reports them.
 *
 * @param view the view whose update was in progress; at the end of a run, a view that was skipped because PHP dies
 *     while updating it
 * @param changed the views that may have written their index
 * @param updated the changed views whose dependent jobs must run after a purge
 * @param purged whether all cache tags are purged, including those of earlier runs
 * @param held whether the cache tags are held back, because search is unavailable or a purge has failed
 * @param behind the views that are postponed or wait for others
 * @param heldRebuilds the rebuilt indexes whose purge is left to {@code index_cron}
 * @param rebuilt the requested indexes that the run has rebuilt so far; empty if no pass has listed them
 * @param deferred whether a rebuild waits for an application lock of another process
 * @param error the fatal error in {@code view}
 */
record PassResults(
        Optional<String> view,
        Set<String> changed,
        Set<String> updated,
        boolean purged,
        boolean held,
        Set<String> behind,
        Set<String> heldRebuilds,
        Optional<Set<String>> rebuilt,
        boolean deferred,
        Optional<String> error) {
    static final PassResults NONE = of(JsonObject.of());

    /** Empty if the text is damaged. */
    static Optional<PassResults> decode(String base64) {
        try {
            return Optional.of(
                    of(Buffer.buffer(Base64.getDecoder().decode(base64)).toJsonObject()));
        } catch (IllegalArgumentException | DecodeException | ClassCastException damaged) {
            return Optional.empty();
        }
    }

    private static PassResults of(JsonObject json) {
        JsonObject views = json.getJsonObject("views", JsonObject.of());
        return new PassResults(
                Optional.ofNullable(json.getString("view")),
                views.fieldNames(),
                views.fieldNames().stream().filter(views::getBoolean).collect(Collectors.toSet()),
                json.getBoolean("purged", false),
                json.getBoolean("held", false),
                strings(json, "behind"),
                strings(json, "heldRebuilds"),
                Optional.of(strings(json, "rebuilt")).filter(ids -> json.containsKey("rebuilt")),
                json.getBoolean("deferred", false),
                Optional.ofNullable(json.getString("error")));
    }

    /**
     * The results to assume if the pass has not ended normally: it may have completed every update that it began, but
     * no purge.
     */
    PassResults cutShort() {
        return new PassResults(
                view, changed, changed, /* purged= */ false, held, behind, heldRebuilds, rebuilt, deferred, error);
    }

    PassResults followedBy(PassResults later) {
        return new PassResults(
                later.view,
                union(changed, later.changed),
                union(updated, later.updated),
                later.purged,
                later.held,
                later.behind,
                union(heldRebuilds, later.heldRebuilds),
                later.rebuilt.or(() -> rebuilt),
                deferred || later.deferred,
                later.error);
    }

    private static Set<String> strings(JsonObject json, String field) {
        return json.getJsonArray(field, JsonArray.of()).stream()
                .map(String::valueOf)
                .collect(Collectors.toSet());
    }

    private static Set<String> union(Set<String> first, Set<String> second) {
        return Stream.concat(first.stream(), second.stream()).collect(Collectors.toSet());
    }
}
