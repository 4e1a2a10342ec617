package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.host.ThisUser;
import java.util.Optional;

/** Who intervenes by the command line, as others are shown it. */
final class Operator {
    private Operator() {}

    /** {@code deploy@web1}: the user who called sudo, or else the process's user, and the name of this node. */
    static String of(Configuration configuration) {
        String user = Optional.ofNullable(System.getenv("SUDO_USER"))
                .filter(name -> name.matches("[\\w.@-]{1,64}"))
                .orElseGet(ThisUser::nameOrUid);
        return user + "@" + configuration.node();
    }
}
