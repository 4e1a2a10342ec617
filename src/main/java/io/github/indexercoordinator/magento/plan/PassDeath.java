package io.github.indexercoordinator.magento.plan;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The death of a pass, caused by a fatal error in a view or by a signal that neither the node nor its guard has sent.
 *
 * @param view the view whose update was in progress
 * @param count the number of deaths in that view, or outside any view, since the run last made progress; includes this
 *     one
 */
public record PassDeath(Optional<String> view, String error, int count) {
    /**
     * Whether a recovery pass follows. The run retries a view after the first death in it, and skips the view after the
     * second. Outside a view, only the first death is recoverable.
     */
    public boolean isRecoverable() {
        return count <= (view.isPresent() ? 2 : 1);
    }

    /**
     * The additional arguments of the recovery pass. The error is masked, because every user of the host can read a
     * process's arguments.
     */
    public List<String> recoveryOptions(UnaryOperator<String> mask) {
        return List.of("--after-crash", option(mask.apply(description())), "--died-in=" + view.orElse(""));
    }

    String description() {
        return "PHP died" + view.map(id -> " while updating " + id).orElse("") + ": " + error;
    }

    static String option(String description) {
        return "--died=" + Base64.getEncoder().encodeToString(description.getBytes(UTF_8));
    }
}
