package io.github.indexercoordinator.demo;

import io.github.indexercoordinator.cli.exec.Signals;
import io.github.indexercoordinator.testing.NodeProcess;
import io.github.indexercoordinator.testing.Site;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;

/** Keeps the demo's fleet running, and shows the user how to add a job to it. */
record Playground(Site site, Narrator narrator) {
    void stayUntilSignal() throws InterruptedException {
        CountDownLatch signalled = new CountDownLatch(1);
        Signals.handle(signal -> signalled.countDown());
        narrator.headline("The fleet is running. Try a job of your own.");
        instructions().lines().forEach(narrator::line);
        signalled.await();
        narrator.headline("Stopping the fleet.");
    }

    private String instructions() {
        NodeProcess node = site.node("web1");
        Path configuration = site.folder().resolve(node.name() + ".yaml");
        Path jobs = site.folder().resolve(Fleet.JOBS_FILE);
        String command =
                quoted(Path.of("scripts", "indexer-coordinator").toAbsolutePath()) + " -c " + quoted(configuration);
        String pids = site.nodes().stream()
                .map(each -> String.valueOf(each.process().pid()))
                .collect(Collectors.joining(" "));
        return """

                Dashboard      http://127.0.0.1:%d/ (its token is %s)
                Configuration  %s (each node has its own)
                Jobs           %s (all nodes include it)

                In a second terminal, add a job and reload the nodes:

                    echo '  hello: { command: date, directory: /tmp }' >>%s
                    kill -HUP %s

                Trigger the job, and read its output:

                    %s trigger --wait hello
                    %s logs hello

                Press Ctrl-C to stop the fleet and delete these files.
                """.formatted(node.port(), NodeProcess.TOKEN, configuration, jobs, quoted(jobs), pids, command, command);
    }

    private static String quoted(Path path) {
        String text = path.toString();
        return text.matches("[\\w/.-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
