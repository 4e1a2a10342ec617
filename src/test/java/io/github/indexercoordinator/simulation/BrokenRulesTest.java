package io.github.indexercoordinator.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.github.indexercoordinator.lock.Race;
import java.io.IOException;
import java.io.StringWriter;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that the simulation detects faulty code. Each case breaks one rule in the source of a production class,
 * compiles that class and simulates with it. Run it with {@code scripts/simulate --broken}.
 */
@Tag("slow")
@Tag("mutation")
final class BrokenRulesTest {
    private static final String PROJECT_PACKAGE = "io.github.indexercoordinator.";
    private static final int SCHEDULES = 2_000;
    private static final long BATCH = 25;
    private static final long HISTORY_BATCH = 5;
    /** Separates the passages of a rule that the source has in several places. */
    private static final String AND = " ;; ";

    @TempDir
    private Path classes;

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '~',
            value = {
                "a run from before a clock was set back covers no trigger ~ lock.Decision ~ locks.undatedFence() < fence && fence <= locks.clockMicros() ~ true ~ mysql,queue,jump",
                "an abandoned run keeps the queued trigger ~ lock.AtMostOnce ~ .ended(failed, /* completed= */ true) ~ .ended(failed, true).cancelledUpTo(ledger.wantedFence()) ~ mysql,queue,once",
                "a write compares the ledger ~ store.memory.MemoryLockStore ~ ledger(write.names()).equals(write.expectedLedger()) ~ true ~ redis,queue",
                "a write compares the locks ~ store.memory.MemoryLockStore ~ free(name) || owns(name, write.ownerToken()) ~ true ~ redis,queue",
                "the stores' ledgers are joined ~ lock.LedgerReader ~ merged = merged.merge(copy.ledger()) ~ merged = copy.ledger() ~ redis+mysql,queue",
                "a node's memory counts as well ~ lock.LedgerReader ~ Ledger merged = memory.ledger() ~ Ledger merged = Ledger.NONE ~ redis,queue,flush",
                "a trigger id keeps what was wanted for it ~ lock.Decision ~ want = earlierWant(ledger, ids, key, locks.clockMicros(), terms).orElse(want) ~ want = Math.max(want, 0) ~ redis,queue",
                "only a run that begins after a trigger will do ~ lock.Decision ~ showsStartTime && micros <= fence ~ fence > 0 ~ redis,queue",
                "a fencing token is not in the future ~ lock.Decision ~ Math.min(received, locks.earliestClockMicros()) ~ received ~ redis+mysql,queue,calm,instant",
                "a guessed clock settles no trigger ~ lock.Attempt ~ answer.perTrigger().contains(Kind.SETTLED) ~ false ~ redis,queue,calm,instant",
                "a skipped trigger is no duplicate of itself ~ lock.CoveredTriggers ~ obstacles.jobTaken() ~ false ~ redis+mysql,calm,instant",
                "only a recent reply predicts a store's clock ~ lock.LedgerMemory ~ Duration.ofSeconds(1) ~ Duration.ofMinutes(5) ~ redis,queue,calm,instant",
                "a fence is larger than all before ~ lock.Decision ~ Math.max(last.fence() + 1, need) ~ 0 ~ mysql,queue,jump",
                "a living holder is given time when all have forgotten ~ lock.DataLossRecovery ~ left.compareTo(Duration.ZERO) > 0 ~ false ~ redis,queue,flush",
                "a restarted Redis grants nothing for one TTL ~ lock.LockStores ~ store.timeSinceDataLoss().compareTo(ttl) >= 0 ~ true ~ redis-restarts-while-the-holder-is-cut-off.steps",
                "a lease counts from before it was asked for ~ lock.WriteRound ~ sent.plus(terms.lease()) ~ clock.now().plus(terms.lease()) ~ mysql,queue,stall",
                "a lease is shorter than the lock ~ lock.LockTerms ~ ttl.multipliedBy(99).dividedBy(100).minusMillis(2) ~ ttl.multipliedBy(2) ~ mysql,queue",
                "required stores must have the lock ~ lock.LockStores ~ members.stream().filter(Member::required).allMatch ~ members.stream().filter(member -> false).allMatch ~ redis+mysql!,queue,split",
                "a majority must have the lock ~ lock.LockStores ~ members = List.copyOf(members) ~ quorum = 1; members = List.copyOf(members) ~ redlock3,queue,split",
                "only a completed run settles a trigger ~ lock.Ledger ~ completed ? Math.max(settledFence, run.fence()) : settledFence ~ Math.max(settledFence, run.fence()) ~ redis,queue",
                "onInterrupt: fail is stored with the grant ~ lock.Decision ~ AtMostOnce.mark(answer.ledger()) ~ answer.ledger() ~ mysql,queue,once",
                "a node with an older configuration obeys the grant ~ lock.Decision ~ abandoned.isPresent() ~ abandoned.isPresent() && terms.atMostOnce() ~ mysql,queue,once",
                "a retry is no duplicate of its trigger ~ lock.FollowUp ~ return cause.equals(RETRY) ~ return false ~ mysql,follow",
                "a command ends with its lease, whatever its node does ~ indexer.LeasedWork ~ process.extend(GuardTerm.of(until, ~ process.extend(GuardTerm.of(until.plusSeconds(9), ~ mysql,queue",
            })
    void lockSimulationDetectsBrokenRule(String rule, String type, String right, String wrong, String fleet)
            throws Exception {
        compile(type, right, wrong);
        assertDetected("FAULT", fleet, BATCH);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '~',
            value = {
                "a grant needs MySQL ~ lock.LockStores ~ haveOptionalFallback() && !members.get(0).required() ~ false ~ redis+mysql,queue,exec,split ~ FAULT overlap",
                "a grant sets the Redis key ~ lock.WriteRound ~ answer.granted() ? hold(store, remaining) ~ answer.granted() && !store.publishesEvents() ? hold(store, remaining) ~ redis+mysql,queue,fallback ~ FAULT grant did not set the Redis key",
                "Redis alone accepts triggers ~ lock.Attempt ~ return Doubt.NO_GRANTOR ~ return Doubt.NONE ~ redis+mysql,queue,exec,split ~ FAULT trigger refused",
                "a lock that Redis shows as held is not granted ~ lock.LapsedLocks ~ view.locks().get(i).owner().isEmpty() ;; !key.locks().get(0).owner().isEmpty() ~ true ;; false ~ redis+mysql,queue,flap ~ FAULT overlap",
                "a lapsed lock counts as held ~ store.memory.MemoryLockStore ~ grants && write.reliesOnRedis() ~ false ~ redis+mysql,queue,exec,split ~ FAULT overlap",
                "a Redis that has lost data shows no lock as free for one TTL ~ lock.LapsedLocks ~ age.compareTo(runTtl.plus(clock.now().minus(askedAt))) >= 0 ~ true ~ redis+mysql,queue,flap ~ FAULT overlap",
                "MySQL's grant does not end that wait ~ lock.LapsedLocks ~ redis.timeSinceDataLoss().compareTo(ttl) >= 0 ;; age.compareTo(runTtl.plus(clock.now().minus(askedAt))) >= 0 ~ stores.mayGrant(views.keySet(), ttl) ;; stores.mayGrant(List.of(redis), ttl) ~ redis+mysql,queue,fallback ~ FAULT takeover before Redis could show",
                "Redis is asked after the lapse was seen ~ lock.LapsedLocks ~ !key.locks().get(0).owner().isEmpty() ~ false ~ redis-answers-before-the-lapse.steps ~ FAULT overlap",
                "a lapse is cleared only if it is unchanged ~ store.memory.MemoryLockStore ~ lock(name).lapse().equals(Optional.of(seen)) ~ true ~ lapse-is-cleared-late.steps ~ FAULT overlap",
                "lapses are cleared while Redis is up ~ lock.LapsedLocks ~ return candidates.isEmpty() ~ return true ~ redis+mysql,queue,fallback ~ FAULT fallback blocked",
                "no lapse is cleared without Redis ~ lock.LapsedLocks ~ Reservation.isReservation(names.get(i)) ;; Reservation.isReservation(name) ~ true ;; true ~ redis+mysql,queue,exec,split ~ FAULT overlap",
                "a reservation simply expires ~ lock.LapsedLocks ~ Reservation.isReservation(names.get(i)) ~ false ~ redis+mysql,queue,fallback ~ FAULT reservation outlasted",
                "Redis keeps a run alive ~ lock.RedisReliance ~ return relies || ~ return ~ redis+mysql,queue,fallback ~ FAULT run stopped",
                "Redis counts only while the run relies on it ~ lock.RedisReliance ~ return relies || ~ return true || ~ redis+mysql,queue,flap ~ FAULT overlap",
                "a run says that it does not rely on a Redis that is down ~ lock.RedisReliance ~ return statement && !isPossible(stores, terms) ~ return false ~ redis+mysql,queue,fallback ~ FAULT crashed run not recovered",
                "that statement covers all locks of the run ~ store.memory.MemoryLockStore ~ grants && write.reliesOnRedis() ~ grants && (write.reliesOnRedis() || !name.equals(write.names().get(0))) ~ redis+mysql,queue,fallback ~ FAULT crashed run not recovered",
                "a run that needs MySQL says so in its grant ~ lock.RedisReliance ~ .filter(mysql -> !terms.requires(mysql)) ~ .filter(mysql -> true) ~ redis+mysql,shop,queue,fallback ~ FAULT job that needs MySQL",
                "a run stops relying on Redis before it says so ~ lock.RedisReliance ~ relies = sent && statement ~ relies = sent ~ statement-loses-its-reply.steps ~ FAULT overlap",
                "a run goes back to Redis ~ lock.RedisReliance ~ returns = !statement && ~ returns = false && ~ redis+mysql,queue,fallback ~ FAULT run did not go back",
                "a run relies on Redis again only after MySQL has stored that ~ lock.RedisReliance ~ statement |= returns; ~ statement |= returns; relies |= returns; ~ redis+mysql,queue,flap ~ FAULT overlap",
                "MySQL refuses a statement that arrives after its withdrawal ~ lock.RedisReliance ~ ledger.withNewest(RETURN, clockMicros, JsonObject.of()) ~ ledger ~ statement-arrives-late.steps ~ FAULT overlap",
                "a result is copied before its lapse is cleared ~ lock.LapsedLocks ~ inMysql.ledger().isBehind(inRedis.ledger()) ~ false ~ result-only-in-redis.steps ~ FAULT trigger id ran twice",
                "an id that ran during a split is dropped ~ lock.DeferredTriggers ~ sinceEarlierUse != 0 ~ false ~ redis+mysql,queue,exec,split ~ FAULT trigger id ran twice",
                "an id that did not run during a split is kept ~ lock.DeferredTriggers ~ return isServed ? next ~ return true ? next ~ redis+mysql,queue,exec,split ~ FAULT trigger lost",
            })
    void lockSimulationDetectsBrokenRuleOfTwoStores(
            String rule, String type, String right, String wrong, String source, String fault) throws Exception {
        compile(type, right, wrong);
        assertDetected(fault, source, BATCH);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '~',
            value = {
                "the newest pause or resume wins after a data loss ~ lock.Pause ~ Math.max(number + 1, (clockMicros - NUMBER_EPOCH_MICROS) / NUMBER_STEP_MICROS) ~ number + 1 ~ pause-after-a-data-loss.steps ~ FAULT (run started although|trigger skipped as paused)",
                "an exec of several jobs is no job's result ~ event.RunKind ~ this == JOB || this == EXEC ~ this == JOB || this == EXEC || this == MULTI_EXEC ~ exec-of-several-jobs-fails.steps ~ FAULT (job reported as failing|failing vanished)",
                "an exec queues the triggers of all its jobs ~ lock.Holder ~ node().isEmpty() && !revoked() ~ run.isEmpty() && !revoked() ~ due ~ FAULT (slot|trigger) lost during an exec",
                "a failed run keeps the queued trigger ~ lock.Ledger ~ completed ? Math.max(settledFence, run.fence()) : settledFence ~ completed ? Math.max(run.info().outcome().succeeded() ? settledFence : wantedFence, run.fence()) : settledFence ~ due ~ FAULT (slot|trigger|dependent run) lost",
                "an idle poll writes back what the store has lost ~ lock.Attempt ~ return stores.enough(intact) ~ return true ~ due ~ FAULT",
                "revoking an exec settles nothing ~ lock.Ledger ~ last.info().kind() == RunKind.JOB ? Math.max(settledFence, gone.fence()) : settledFence ~ Math.max(settledFence, gone.fence()) ~ exec-is-revoked-while-a-trigger-waits.steps ~ FAULT .* lost after an exec was revoked",
                "only a renewed lock shows a second holder ~ lock.SecondHolderWatch ~ isExternal(lock) || isRenewed(lock, clock, now) ~ true ~ due,redis+mysql ~ FAULT healthy lease lost",
                "the locks are taken before the run is recorded ~ lock.LockRound ~ race.stores().members().size() == 1 ~ true ~ redlock3,queue,once ~ FAULT",
                "a poll updates a store that is behind ~ lock.LedgerRepair ~ copies.size() < 2 ~ true ~ due,redis+mysql ~ FAULT stores disagree",
            })
    void dueRunSimulationDetectsBrokenRule(
            String rule, String type, String right, String wrong, String source, String fault) throws Exception {
        compile(type, right, wrong);
        assertDetected(fault, source, HISTORY_BATCH);
    }

    /** Simulates the broken code in batches of schedules until a violation starts with the pattern {@code fault}. */
    private void assertDetected(String fault, String source, long batch)
            throws IOException, ReflectiveOperationException {
        Predicate<String> isExpected = Pattern.compile("^" + fault).asPredicate();
        Set<String> found = new TreeSet<>();
        try (URLClassLoader loader = new BrokenCodeLoader(classes)) {
            Method violations = loader.loadClass(Simulate.class.getName())
                    .getDeclaredMethod("violations", String.class, long.class, long.class);
            violations.setAccessible(true);
            for (long first = 1; first <= SCHEDULES && found.stream().noneMatch(isExpected); first += batch) {
                ((Set<?>) violations.invoke(null, source, first, batch)).forEach(what -> found.add((String) what));
            }
        }
        assertThat(found).anyMatch(isExpected, fault);
    }

    private void compile(String type, String right, String wrong) throws IOException {
        Path file = Path.of("src/main/java", (PROJECT_PACKAGE + type).replace('.', '/') + ".java");
        String source = Files.readString(file);
        String[] rights = right.split(AND, -1);
        String[] wrongs = wrong.split(AND, -1);
        for (int i = 0; i < rights.length; i++) {
            assertThat(source.split(Pattern.quote(rights[i]), -1).length)
                    .as("once in %s: %s", file, rights[i])
                    .isEqualTo(2);
            source = source.replace(rights[i], wrongs[i]);
        }
        Path changed = classes.resolve(file.getFileName());
        Files.writeString(changed, source);
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter errors = new StringWriter();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
            boolean compiled = compiler.getTask(
                            errors,
                            files,
                            null,
                            List.of("-nowarn", "-proc:none", "-d", classes.toString(), "-cp", classPath()),
                            null,
                            files.getJavaFileObjects(changed))
                    .call();
            assertEquals(true, compiled, errors::toString);
        }
    }

    private static String classPath() {
        return System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    }

    /** Loads its own copy of every project class, and prefers the recompiled class that has the broken rule. */
    private static final class BrokenCodeLoader extends URLClassLoader {
        BrokenCodeLoader(Path changed) throws IOException {
            super(
                    new URL[] {changed.toUri().toURL(), codeLocation(Race.class), codeLocation(Simulate.class)},
                    BrokenRulesTest.class.getClassLoader());
        }

        private static URL codeLocation(Class<?> type) {
            return type.getProtectionDomain().getCodeSource().getLocation();
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith(PROJECT_PACKAGE)) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                return loaded == null ? findClass(name) : loaded;
            }
        }
    }
}
