package io.github.indexercoordinator.project;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.library.GeneralCodingRules.ACCESS_STANDARD_STREAMS;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.github.indexercoordinator.magento.MagentoInstallations;
import io.github.indexercoordinator.magento.MagentoModule;
import io.vertx.core.Vertx;
import io.vertx.redis.client.Redis;
import io.vertx.redis.client.RedisAPI;
import io.vertx.redis.client.RedisConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Enforces the layers, and the conventions that the compiler cannot check. */
@ArchTag("gate")
@AnalyzeClasses(packages = ArchitectureTest.ROOT, importOptions = DoNotIncludeTests.class)
final class ArchitectureTest {
    static final String ROOT = "io.github.indexercoordinator";

    /** From top to bottom. A layer may use only those after it, and the root package is above all of them. */
    private static final List<String> LAYERS = List.of(
            "cli", "log", "node", "magento", "monitor", "indexer", "trigger", "store", "lock", "event", "guard",
            "config", "time");

    /**
     * The classes that may use Vert.x's {@code impl} and {@code internal} packages, with their reasons. Any Vert.x
     * release can change those packages, so review these classes at each update.
     */
    private static final Map<String, String> USERS_OF_VERTX_INTERNALS = Map.ofEntries(
            entry("EmbeddedNode", "completes a trigger's future on the caller's context"),
            entry("HandlerLauncher", "keeps a job's callbacks off the event loops that send heartbeats"),
            entry("node.EventRouter", "receives Redis's reply after the publishing worker is undeployed"),
            entry("node.HostShutdown", "detects that Vert.x has begun to close"),
            entry("node.NodeLiveness", "detects an event loop that has terminated"),
            entry("node.NodeVerticle", "stops the jobs in a close hook, before Vert.x closes"),
            entry("node.socket.LocalSocketVerticle", "reads the client's user from the socket's Netty channel"),
            entry("store.link.InterceptingVertx", "proxies a store's NetClient for MysqlHandshake and ResolvedHost"),
            entry("store.link.Link", "gives each connection a context that stays open while Vert.x closes"),
            entry("store.link.LocalInfileGuard", "reads a private field of MySQLCodec to refuse file requests"),
            entry("store.link.MysqlClient", "reaches a connection's Netty channel"),
            entry("store.link.MysqlHandshake", "observes the Netty channel during the login"),
            entry("store.link.PacedAccepts", "extends the transport to limit the heap that new connections use"),
            entry("store.link.RedisErrors", "distinguishes the server's errors from connection failures"),
            entry("store.link.RedisSession", "reads the remote address of a pooled connection"));

    /**
     * This rule cannot detect names in strings. {@code VertxRequirements} probes for internal classes, {@code LogSetup}
     * names the logger of an internal class, and {@code ResolvedHost} rewrites the arguments of methods whose names
     * start with "connect".
     */
    @ArchTest
    static void onlyListedClassesUseVertxInternals(JavaClasses classes) {
        Stream<String> users = classes.stream()
                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .filter(use -> use.getTargetClass().getName().matches("io\\.vertx\\..*\\.(impl|internal)\\..*"))
                .map(use ->
                        use.getOriginClass().getName().replace(ROOT + ".", "").replaceFirst("\\$.*", ""))
                .distinct();

        assertThat(users)
                .as("USERS_OF_VERTX_INTERNALS must list each class that uses Vert.x internals, and no other")
                .containsExactlyInAnyOrderElementsOf(USERS_OF_VERTX_INTERNALS.keySet());
    }

    @ArchTest
    static void layersUseOnlyLowerLayers(JavaClasses classes) {
        List<String> above = new ArrayList<>(List.of(ROOT));
        for (String layer : LAYERS) {
            noClasses()
                    .that()
                    .resideInAPackage(packagesOf(layer))
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(above.toArray(String[]::new))
                    .check(classes);
            above.add(packagesOf(layer));
        }
    }

    @ArchTest
    static final ArchRule everyPackageIsInALayer = classes()
            .should()
            .resideInAnyPackage(Stream.concat(Stream.of(ROOT), LAYERS.stream().map(ArchitectureTest::packagesOf))
                    .toArray(String[]::new));

    @ArchTest
    static final ArchRule lockKnowsNoStoreClient = noClasses()
            .that()
            .resideInAPackage(packagesOf("lock"))
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.vertx.redis..", "io.vertx.sqlclient..", "io.vertx.mysqlclient..");

    @ArchTest
    static final ArchRule magentoIsReachedThroughItsModule = noClasses()
            .that()
            .resideOutsideOfPackage(packagesOf("magento"))
            .should()
            .dependOnClassesThat(resideInAPackage(packagesOf("magento"))
                    .and(not(belongToAnyOf(MagentoModule.class, MagentoInstallations.class))));

    @ArchTest
    static final ArchRule noCycles = slices().matching(ROOT + ".(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule noGenericPackageNames =
            noClasses().should().resideInAnyPackage("..util..", "..utils..", "..common..", "..impl..", "..helper..");

    @ArchTest
    static final ArchRule noGenericClassNames =
            noClasses().should().haveNameMatching(".*(Manager|Helper|Util|Utils|Impl|Common)(\\$.*)?");

    @ArchTest
    static final ArchRule noStaticVertxOrRedisClients = noFields()
            .that()
            .areStatic()
            .should()
            .haveRawType(assignableTo(Vertx.class)
                    .or(assignableTo(Redis.class))
                    .or(assignableTo(RedisAPI.class))
                    .or(assignableTo(RedisConnection.class)));

    @ArchTest
    static final ArchRule onlyMysqlClientOpensMysqlConnections = noClasses()
            .that()
            .haveNameNotMatching(".*\\.link\\.(MysqlClient|LocalInfileGuard)(\\$.*)?")
            .should()
            .dependOnClassesThat()
            .haveNameMatching("io\\.vertx\\.(my)?sqlclient\\..*(Pool|Builder|Driver|Factory|Options|MySQLConnection).*")
            .because("MysqlClient installs the guard against file requests");

    @ArchTest
    static final ArchRule periodicTasksUseRepeatingTimer = noClasses()
            .should()
            .callMethodWhere(target(nameMatching("setPeriodic|scheduleAtFixedRate|scheduleWithFixedDelay")))
            .because("RepeatingTimer logs a failed tick and continues");

    @ArchTest
    static final ArchRule oneWayOfStartingThreads = noClasses()
            .that()
            .haveNameNotMatching(".*\\.(cli\\..*|DaemonThreads|ListenerQueue.*)")
            .should()
            .callCodeUnitWhere(describe("the JDK supplies a thread", ArchitectureTest::usesThreadOfJdk))
            .because("a stopping node ends only the threads of DaemonThreads and Timeouts");

    private static boolean usesThreadOfJdk(JavaCall<?> call) {
        String target = call.getTarget().getFullName();
        if (target.matches(".*\\.(CompletableFuture|CompletionStage)\\.\\w+Async\\(.*")) {
            return !target.endsWith("Executor)");
        }
        return target.matches("java\\..*(\\.(Thread|Timer|\\w*ThreadPoolExecutor)\\.<init>|\\.Executors\\.new\\w+"
                + "|\\.(completeOnTimeout|orTimeout|delayedExecutor))\\(.*");
    }

    @ArchTest
    static final ArchRule oneWayOfLogging =
            noClasses().should().dependOnClassesThat().resideInAPackage("java.util.logging..");

    /** {@code LogLine} is exempt, because it prints an entry to the terminal if logging fails. */
    @ArchTest
    static final ArchRule onlyCommandsUseStandardStreams = noClasses()
            .that(not(resideInAPackage(ROOT + ".cli..")))
            .and()
            .doNotHaveFullyQualifiedName(ROOT + ".event.LogLine")
            .should(ACCESS_STANDARD_STREAMS);

    private static String packagesOf(String layer) {
        return ROOT + "." + layer + "..";
    }

    private ArchitectureTest() {}
}
