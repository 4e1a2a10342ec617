package io.github.indexercoordinator.magento.plan;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A pass that a fatal error in a view has ended, or a signal that neither the node nor its guard has sent.
 *
 * @param view the view whose update was in progress
 * @param count the run's deaths in that place since it last made progress, including this one
 */
public record PassDeath(Optional<String> view, String error, int count) {
    /** Whether a further pass follows. It repeats a view after its first death, and leaves it out after the second. */
    public boolean isRecoverable() {
        return count <= (view.isPresent() ? 2 : 1);
    }

    /** The additional arguments of that pass. Every user of the host can read them. */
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
