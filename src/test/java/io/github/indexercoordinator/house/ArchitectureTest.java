package io.github.indexercoordinator.house;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.library.GeneralCodingRules.ACCESS_STANDARD_STREAMS;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.vertx.core.Vertx;
import io.vertx.redis.client.Redis;
import io.vertx.redis.client.RedisAPI;
import io.vertx.redis.client.RedisConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Keeps the arrows between the packages, and the house's habits that no compiler knows. */
@AnalyzeClasses(packages = ArchitectureTest.HOUSE, importOptions = DoNotIncludeTests.class)
final class ArchitectureTest {
    static final String HOUSE = "io.github.indexercoordinator";

    /** From the top of the house to its foundations; the process itself stands above all. */
    private static final List<String> STOREYS = List.of(
            "indexer",
            "cli",
            "cli.trigger",
            "cli.exec",
            "cli.client",
            "cli.text",
            "node",
            "door",
            "http",
            "notify",
            "status",
            "doctor",
            "terminal",
            "metrics",
            "fleet.monitor",
            "fleet.rules",
            "fleet.snapshot",
            "fleet.members",
            "fleet",
            "followup",
            "magento",
            "magento.watch",
            "magento.plan",
            "magento.install",
            "contention",
            "run",
            "store",
            "history.disk",
            "history.redis",
            "history",
            "trigger.redis",
            "trigger",
            "lock.memory",
            "lock.mysql",
            "migration",
            "lock.redis",
            "lock",
            "event.redis",
            "event",
            "records",
            "guard",
            "link",
            "config",
            "log",
            "time");

    @ArchTest
    static void arrowsPointDownwards(JavaClasses classes) {
        for (int i = 0; i < STOREYS.size(); i++) {
            List<String> above = new ArrayList<>(List.of(HOUSE));
            STOREYS.subList(0, i).forEach(storey -> above.add(HOUSE + "." + storey));
            noClasses()
                    .that()
                    .resideInAPackage(HOUSE + "." + STOREYS.get(i))
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(above.toArray(String[]::new))
                    .check(classes);
        }
    }

    @ArchTest
    static final ArchRule everyPackageHasItsStorey = classes()
            .should()
            .resideInAnyPackage(Stream.concat(Stream.of(HOUSE), STOREYS.stream().map(storey -> HOUSE + "." + storey))
                    .toArray(String[]::new));

    @ArchTest
    static final ArchRule noCycles = slices().matching(HOUSE + ".(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule packagesSayWhatTheyAreFor =
            noClasses().should().resideInAnyPackage("..util..", "..utils..", "..common..", "..impl..", "..helper..");

    @ArchTest
    static final ArchRule classesSayWhatTheyAre =
            noClasses().should().haveNameMatching(".*(Manager|Helper|Util|Utils|Impl|Common)(\\$.*)?");

    @ArchTest
    static final ArchRule clientsAreNobodysGlobal = noFields()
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
    static final ArchRule oneWayOfLogging =
            noClasses().should().dependOnClassesThat().resideInAPackage("java.util.logging..");

    @ArchTest
    static final ArchRule onlyCommandsSpeakToTheTerminal =
            noClasses().that(not(resideInAPackage(HOUSE + ".cli.."))).should(ACCESS_STANDARD_STREAMS);

    private ArchitectureTest() {}
}
