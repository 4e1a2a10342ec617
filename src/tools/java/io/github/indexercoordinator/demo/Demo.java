package io.github.indexercoordinator.demo;

import io.github.indexercoordinator.testing.EventFeed;
import io.github.indexercoordinator.testing.MariadbProcess;
import io.github.indexercoordinator.testing.NodeProcess;
import io.github.indexercoordinator.testing.RespConnection;
import io.github.indexercoordinator.testing.Site;
import java.io.IOException;

/**
 * Demonstrates a fleet of three nodes. Exits with 0 if all checks pass, and with 1 otherwise. It leaves no process
 * running in either case.
 */
public final class Demo {
    private static final int LOG_LINES = 12;

    private final Narrator narrator;
    private final Site site;

    private Demo(Narrator narrator, Site site) {
        this.narrator = narrator;
        this.site = site;
    }

    /**
     * Runs the demo. The argument is one option of {@code scripts/demo}, or {@code --stay}, which that script passes
     * when it runs in a terminal.
     */
    public static void main(String[] args) throws Exception {
        Narrator narrator = new Narrator(System.out, Boolean.getBoolean("colour"));
        Demo demo = new Demo(narrator, Site.untilExit("indexer-demo", narrator::silence));
        String option = args.length == 0 ? "" : args[0];
        Acts acts =
                switch (option) {
                    case "--all" ->
                        (port, events, redis) ->
                                demo.startFleet(port, events, redis).play();
                    case "--magento" -> demo::playMagento;
                    case "--redlock" -> demo::playRedlock;
                    default ->
                        (port, events, redis) ->
                                demo.startFleet(port, events, redis).showTakeover();
                };
        boolean passed = demo.play(acts);
        if (passed && option.equals("--stay")) {
            new Playground(demo.site, narrator).stayUntilSignal();
        } else if (passed && option.isEmpty()) {
            narrator.line("Run scripts/demo in a terminal to keep the fleet and its dashboard running.");
        }
        System.exit(passed ? 0 : 1);
    }

    /** The steps of one demo, which run after Redis has started. */
    private interface Acts {
        void play(int port, EventFeed events, RedisShell redis) throws Exception;
    }

    private boolean play(Acts acts) {
        try {
            site.startRedis();
            int port = site.redis().port();
            try (EventFeed events = new EventFeed(new RespConnection(port), narrator::event);
                    RedisShell redis = new RedisShell(new RespConnection(port), narrator)) {
                acts.play(port, events, redis);
                narrator.headline("All checks passed.");
                return true;
            }
        } catch (Exception | AssertionError failure) {
            report(failure);
            return false;
        }
    }

    private Story startFleet(int port, EventFeed events, RedisShell redis) throws Exception {
        narrator.say("Redis is listening on port " + port + "; starting MariaDB and three nodes");
        Fleet fleet = new Fleet(site, MariadbProcess.shared());
        fleet.start();
        narrator.say("all three are ready");
        return new Story(site, fleet, narrator, events, redis);
    }

    private void playMagento(int port, EventFeed events, RedisShell redis) throws Exception {
        narrator.say("Redis is listening on port " + port + "; starting MariaDB");
        new MagentoStory(site, MariadbProcess.shared(), narrator, events, redis).play();
    }

    private void playRedlock(int port, EventFeed events, RedisShell redis) throws Exception {
        narrator.say("Redis is listening on port " + port + "; starting two more");
        new RedlockStory(site, narrator, events, redis).play();
    }

    private void report(Throwable failure) {
        narrator.failure(failure instanceof AssertionError ? "FAILED: " + failure.getMessage() : "FAILED: " + failure);
        for (NodeProcess node : site.nodes()) {
            narrator.failure("Last log lines of " + node.name() + ":");
            lastLines(node);
        }
    }

    private void lastLines(NodeProcess node) {
        try {
            node.lastLines(LOG_LINES).forEach(narrator::failure);
        } catch (IOException e) {
            narrator.failure("(cannot be read: " + e.getMessage() + ")");
        }
    }
}
