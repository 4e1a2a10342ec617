package io.github.indexercoordinator.cli;

import io.github.indexercoordinator.config.Configuration;
import io.github.indexercoordinator.config.Purpose;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** {@code run}: starts a node in the foreground. */
@Command(
        name = "run",
        description = {
            "Starts a node in the foreground.",
            "SIGHUP reloads the configuration without interrupting running jobs.",
            "SIGTERM or SIGINT stops the node: it waits up to ten minutes for the runs that would not be repeated,"
                    + " and hands off the others. stop.wait sets one wait for all runs. A second signal ends the wait."
        })
final class RunCommand implements Callable<Integer> {
    private final CoordinatorCommand root;
    private final NodeRunner nodes;

    RunCommand(CoordinatorCommand root, NodeRunner nodes) {
        this.root = root;
        this.nodes = nodes;
    }

    @Override
    public Integer call() throws Exception {
        nodes.prepare();
        Configuration configuration = root.configuration(Purpose.NODE);
        ProcessEncoding.checkJobs(configuration);
        return nodes.run(configuration);
    }
}
