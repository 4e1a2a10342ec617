package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.host.ThisUser;
import java.util.Optional;

/** Names the operator who runs a command, as shown in pauses, silences and cancellations. */
final class Operator {
    private Operator() {}

    /**
     * Returns a name such as {@code deploy@web1}: the user who called sudo, or else the process's user, followed by
     * this node's name.
     */
    static String of(Configuration configuration) {
        String user = Optional.ofNullable(System.getenv("SUDO_USER"))
                .filter(name -> name.matches("[\\w.@-]{1,64}"))
                .orElseGet(ThisUser::nameOrUid);
        return user + "@" + configuration.node();
    }
}
