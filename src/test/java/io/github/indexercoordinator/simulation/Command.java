package io.github.indexercoordinator.simulation;

import static io.github.indexercoordinator.simulation.World.MS;

import io.github.indexercoordinator.guard.GuardTerm;
import io.github.indexercoordinator.guard.GuardedProcess;
import io.github.indexercoordinator.guard.TcpConnection;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Set;

/** A simulated command and its guard, which stops the command in time even if the node freezes or dies. */
final class Command implements GuardedProcess {
    final Node node;
    final String indexer;
    final String token;
    final long fence;
    final boolean exec;
    final long startedAt;
    long endedAt = -1;
    boolean exitedNormally;
    /** Whether the node had asked the command to stop, or had lost its lease, before it learned of the exit. */
    boolean reportedAsCutShort;

    String triggerId = "";
    final int exitCode;
    /** The local port of the command's database connection. */
    int port;

    long statementEnd;
    private final World world;
    private final Dice dice;

    private Promise<Ending> ended = Promise.promise();
    private int life;
    private GuardTerm term;

    Command(World world, Node node, String indexer, String token, long fence, boolean exec, GuardTerm first) {
        this.world = world;
        this.node = node;
        this.indexer = indexer;
        this.token = token;
        this.fence = fence;
        this.exec = exec;
        this.term = first;
        startedAt = world.now();
        life = node.life();
        dice = world.diceOfPeriod("command of " + indexer, node.fleet.instant() ? 5 * MS : 500 * MS);
        exitCode = node.fleet.followsUp() && !exec && indexer.equals("a") && dice.chance(0.5) ? 1 : 0;
        world.after(length(), () -> end(true));
        guard();
    }

    private long length() {
        if (node.runLength > 0) {
            return node.runLength;
        }
        if (node.fleet.instant()) {
            return dice.upTo(2 * MS);
        }
        if (dice.chance(0.2)) {
            return dice.upTo(15_000 * MS);
        }
        return dice.upTo(dice.chance(0.3) ? 50 * MS : 4000 * MS);
    }

    boolean isRunning() {
        return endedAt < 0;
    }

    boolean completed() {
        return exitedNormally && !reportedAsCutShort;
    }

    boolean hasStatement() {
        return world.now() < statementEnd;
    }

    @Override
    public Future<Set<TcpConnection>> connections() {
        InetAddress host = InetAddress.getLoopbackAddress();
        return Future.succeededFuture(
                Set.of(new TcpConnection(new InetSocketAddress(host, port), new InetSocketAddress(host, 3306))));
    }

    @Override
    public void extend(GuardTerm later) {
        term = later;
    }

    @Override
    public void stop() {
        world.after(world.upTo(Node.KILL_GRACE.toMillis() * MS), () -> end(false));
    }

    /** Simulates the guard's reaction when the node dies and the guard's input closes. */
    void orphaned() {
        long killDelay = dice.upTo(dice.chance(0.7) ? 500 * MS : Fleet.TTL);
        world.at(Math.min(micros(term.killBy()), world.now() + killDelay), () -> end(false));
    }

    /** Attaches the command to the restarted node, which has resumed its lease. */
    void reattach(GuardTerm renewed) {
        life = node.life();
        term = renewed;
        ended = Promise.promise();
        if (!isRunning()) {
            reportEnd();
        }
    }

    private void reportEnd() {
        world.at(
                world.now(),
                () -> node.run(
                        life, () -> ended.tryComplete(new Ending(exitedNormally ? exitCode : 143, exitedNormally))));
    }

    private void guard() {
        long stopAt = micros(term.stopAt());
        if (!isRunning()) {
            return;
        }
        if (world.now() >= stopAt) {
            world.after(world.upTo(micros(term.killBy()) - world.now()), () -> end(false));
        } else {
            world.at(stopAt, this::guard);
        }
    }

    private void end(boolean natural) {
        if (isRunning()) {
            endedAt = world.now();
            exitedNormally = natural;
            if (!natural && node.fleet.leavesStatements()) {
                statementEnd = endedAt + (node.statementLength > 0 ? node.statementLength : dice.upTo(2 * Fleet.TTL));
            }
            world.trace("  end of %s%s", token, natural ? "" : ", ended from outside");
            reportEnd();
        }
    }

    @Override
    public void signal(String name) {}

    @Override
    public Future<Ending> ended() {
        return ended.future();
    }

    private static long micros(Duration moment) {
        return moment.toNanos() / 1000;
    }
}
