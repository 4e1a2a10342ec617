package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.config.host.Version;
import picocli.CommandLine.IVersionProvider;

/** Supplies the text of {@code --version} to picocli. */
final class VersionSource implements IVersionProvider {
    @Override
    public String[] getVersion() {
        return new String[] {"indexer-coordinator " + Version.withCommit()};
    }
}
