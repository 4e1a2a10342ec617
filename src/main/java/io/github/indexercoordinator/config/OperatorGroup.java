package io.github.indexercoordinator.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.Optional;

/**
 * The Unix group whose members operate the nodes. It is used only if it is the group of the configuration file. No
 * setting names it, so the same file works on servers that do not have the group.
 */
public final class OperatorGroup {
    public static final String NAME = "indexer-coordinator";

    private OperatorGroup() {}

    /** The group, if the configuration file belonged to it when it was read. */
    public static Optional<GroupPrincipal> of(Configuration configuration) {
        return configuration.settings().sources().stream().findFirst().flatMap(ConfigurationFile::operators);
    }

    static Optional<GroupPrincipal> owning(Path file) {
        try {
            return Optional.of(Files.readAttributes(file, PosixFileAttributes.class)
                            .group())
                    .filter(group -> group.getName().equals(NAME));
        } catch (IOException | UnsupportedOperationException unknown) {
            return Optional.empty();
        }
    }
}
