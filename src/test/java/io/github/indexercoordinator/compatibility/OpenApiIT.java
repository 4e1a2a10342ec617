package io.github.indexercoordinator.compatibility;

import static io.github.indexercoordinator.testing.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.github.indexercoordinator.compatibility.TestStores.Setup;
import io.github.indexercoordinator.event.CoordinatorEvent;
import io.github.indexercoordinator.event.EventJson;
import io.github.indexercoordinator.event.SampleEvents;
import io.github.indexercoordinator.event.TimeText;
import io.github.indexercoordinator.testing.CoordinatorProcess;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.pointer.JsonPointer;
import io.vertx.json.schema.Draft;
import io.vertx.json.schema.JsonSchema;
import io.vertx.json.schema.JsonSchemaOptions;
import io.vertx.json.schema.OutputFormat;
import io.vertx.json.schema.OutputUnit;
import io.vertx.json.schema.Validator;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The document at {@code /api/openapi.json} describes every route, event and field of a real node. */
@Tag("slow")
final class OpenApiIT {
    private static final Pattern ROUTE =
            Pattern.compile("router\\.(get|put|post|delete)\\(\"(?!/dashboard/)([^\"]+)\"");
    private static final JsonObject EVENT = JsonObject.of("$ref", "#/components/schemas/Event");
    private static final String SILENCE =
            JsonObject.of("for", "1h", "reason", "known").encode();
    private static final List<String> READS = List.of(
            "/api/status",
            "/api/indexers",
            "/api/indexers/queued?triggerId=first",
            "/api/indexers/paused",
            "/api/indexers/unknown",
            "/api/history?skips=true",
            "/api/history?limit=1",
            "/api/history?limit=0",
            "/api/events?lastEventId=yesterday",
            "/api/locks",
            "/api/overview",
            "/api/contention",
            "/api/runs",
            "/api/runs?indexer=failed",
            "/api/runs?indexer=paused",
            "/api/runs/unknown/output",
            "/api/openapi.json",
            "/health/live",
            "/health/ready",
            "/metrics",
            "/",
            "/dashboard/icon.svg");

    private final Set<String> checkedRoutes = new HashSet<>();
    private JsonObject document = new JsonObject();

    @Test
    void realResponsesMatchTheOpenApiDocument(@TempDir Path folder) throws Exception {
        try (TestStores stores = new TestStores();
                JarNode node = new JarNode("web1", folder, stores.yaml(Setup.REDIS) + Scenario.JOBS)) {
            node.start(Release.CURRENT_JAR);
            document = node.get("/api/openapi.json");
            new Scenario(node, folder).play();
            String run =
                    node.get("/api/indexers/failed").getJsonObject("lastRun").getString("runId");
            check(node, "GET", "/api/runs/" + run + "/output");
            check(node, "GET", "/api/runs/" + run + "/output?after=0");
            check(node, "GET", "/api/runs/" + run + "?indexer=failed");
            check(node, "GET", "/api/runs/" + run + "/full-output?indexer=failed");
            check(node, "GET", "/api/runs/" + run + "/full-output?indexer=failed&offset=-1");
            checkRoutes(node);
            checkEvents(node);

            Files.createFile(folder.resolve("finish"));
            node.awaitDone("queued", "second");
            node.awaitDone("interrupted", "first");
            stores.redisServer().close();
            checkRoutes(node);
        }
        assertThat(checkedRoutes).containsAll(routesInSource());
    }

    @Test
    void deploymentsAndCancellationsMatchTheOpenApiDocument(@TempDir Path folder) throws Exception {
        String jobs = Scenario.JOBS + "  waiting: { command: ['true'] }\n";
        try (TestStores stores = new TestStores();
                JarNode node = new JarNode("web1", folder, stores.yaml(Setup.REDIS) + jobs)) {
            node.start(Release.CURRENT_JAR);
            document = node.get("/api/openapi.json");
            node.command("exec", "succeeded", "failed", "--", "true");
            assertThat(node.get("/api/indexers/succeeded")
                            .getJsonObject("lastRun")
                            .getMap())
                    .containsEntry("source", "exec")
                    .containsEntry("scope", "several");
            checkRoutes(node);

            node.trigger("queued", "first");
            try (CoordinatorProcess deployment =
                    CoordinatorProcess.start(folder, "-c", "web1.yaml", "exec", "--all", "--wait=5m", "--", "false")) {
                eventually("the deployment waits", () -> deployment.err().contains("waiting for queued"));
                // Uses a job that has never run. A job that has just run may skip its read of the lock store, and miss
                // the reservation for 1 s.
                assertThat(node.trigger("waiting", "held-back").getString("reason"))
                        .isEqualTo("deployment");
                // Polls, because a busy node returns its previous status report.
                eventually(
                        "the status has the blocker",
                        () -> jobStatus(node, "waiting").getString("blockedBy") != null);
                assertThat(jobStatus(node, "waiting").getString("blockedBy")).startsWith("exec --all on web1");
                assertThat(jobStatus(node, "queued").getMap()).containsEntry("blockedBy", null);
                checkRoutes(node);
                check(node, "POST", "/api/cancellations/queued");
                assertThat(deployment.exitCode()).isEqualTo(1);
            }
            eventually("the failure is a problem", () -> node.problems().contains("exec-failed deployment"));
            assertThat(node.get("/api/history").encode()).contains("\"scope\":\"all\"");
            checkRoutes(node);
        }
    }

    @Test
    void jobSettingsAndDurationsAgreeInCliApiAndMetrics(@TempDir Path folder) throws Exception {
        String jobs = """
                jobs:
                  old: { command: ["true"], enabled: false, description: Old export, schedule: ["* * * * *", "0 6 * * *"] }
                  feed: { command: ["true"], expectSchedule: ["0 0 29 2 *", "0 * * * *"] }
                """;
        try (TestStores stores = new TestStores();
                JarNode node = new JarNode("web1", folder, stores.yaml(Setup.REDIS) + jobs)) {
            node.start(Release.CURRENT_JAR);
            document = node.get("/api/openapi.json");
            node.trigger("feed", "first");
            node.awaitDone("feed", "first");
            long millis = node.get("/api/history?limit=1&indexer=feed")
                    .getJsonArray("events")
                    .getJsonObject(0)
                    .getLong("durationMs");
            assertThat(node.command("status", "feed")).contains("took " + TimeText.fine(Duration.ofMillis(millis)));

            assertThat(node.trigger("old", "first").getString("reason")).isEqualTo("disabled");
            try (CoordinatorProcess trigger =
                    CoordinatorProcess.start(folder, "-c", "web1.yaml", "trigger", "--wait", "old")) {
                assertThat(trigger.exitCode()).isEqualTo(75);
                assertThat(trigger.out()).contains("skipped: disabled");
            }
            assertThat(node.command("status", "old"))
                    .containsPattern("old +disabled")
                    .contains("old: Old export");
            assertThat(node.http("GET", "/metrics", "").body())
                    .contains("indexer_disabled{indexer=\"old\"} 1")
                    .doesNotContain("indexer_disabled{indexer=\"feed\"}");
            for (String path : List.of("/api/status", "/api/overview", "/api/indexers")) {
                check(node, "GET", path);
                JsonArray all = node.get(path).getJsonArray("indexers");
                assertThat(all.getJsonObject(0).getMap())
                        .containsEntry("enabled", false)
                        .containsEntry("description", "Old export")
                        .containsEntry("nextScheduledAt", null);
                assertThat(all.getJsonObject(1).getInstant("nextExpectedAt"))
                        .isBefore(Instant.now().plusSeconds(3601));
            }
            JsonObject old = node.get("/api/overview").getJsonArray("indexers").getJsonObject(0);
            assertThat(old.getJsonArray("schedules")).hasSize(2).startsWith(old.getJsonObject("schedule"));
        }
    }

    private static JsonObject jobStatus(JarNode node, String job) throws Exception {
        return node.get("/api/status").getJsonArray("indexers").stream()
                .map(JsonObject.class::cast)
                .filter(status -> status.getString("indexer").equals(job))
                .findFirst()
                .orElseThrow();
    }

    private void checkRoutes(JarNode node) throws Exception {
        check(node, "POST", "/api/triggers/paused?decision=true");
        check(node, "PUT", "/api/pauses/paused");
        check(node, "DELETE", "/api/pauses/failed");
        check(node, "DELETE", "/api/locks/failed");
        check(node, "POST", "/api/cancellations/failed");
        check(node, "PUT", "/api/silences/failed");
        check(node, "PUT", "/api/silences/unknown", SILENCE);
        check(node, "PUT", "/api/silences/failed", SILENCE);
        for (String path : READS) {
            check(node, "GET", path);
        }
        check(node, "DELETE", "/api/silences/failed");
    }

    private void checkEvents(JarNode node) throws Exception {
        List<JsonObject> streamed = node.streamedEvents("1-0", 10);
        assertThat(streamed).extracting(event -> event.getString("event")).contains("gap", "lock-won", "released");
        streamed.forEach(event -> validate(EVENT, event));
        checkedRoutes.add("get /api/events");

        EventJson json = new EventJson("web1");
        Stream.of(
                        SampleEvents.lost(),
                        SampleEvents.revoked(),
                        SampleEvents.rejected(),
                        SampleEvents.heartbeat(),
                        SampleEvents.storeDown(),
                        SampleEvents.storeUp())
                .forEach(event -> validate(EVENT, json.write(event)));
        for (Class<?> type : CoordinatorEvent.class.getDeclaredClasses()) {
            if (type.isRecord() && CoordinatorEvent.class.isAssignableFrom(type)) {
                assertThat(at("#/components/schemas").fieldNames()).contains(type.getSimpleName() + "Event");
            }
        }
    }

    private void check(JarNode node, String method, String uri) throws Exception {
        check(node, method, uri, "");
    }

    private void check(JarNode node, String method, String uri, String body) throws Exception {
        HttpResponse<String> response = node.http(method, uri, body);
        String verb = method.toLowerCase(Locale.ROOT);
        String template = at("#/paths").fieldNames().stream()
                .filter(path -> response.uri().getPath().matches(path.replaceAll("\\{\\w+}", "[^/]+")))
                .findFirst()
                .orElseThrow();
        JsonObject described = at("#/paths")
                .getJsonObject(template)
                .getJsonObject(verb)
                .getJsonObject("responses")
                .getJsonObject(Integer.toString(response.statusCode()));
        assertThat(described).as("the description of %s", response).isNotNull();
        JsonObject content =
                (described.containsKey("$ref") ? at(described.getString("$ref")) : described).getJsonObject("content");
        String type =
                response.headers().firstValue("Content-Type").orElseThrow().replaceAll(";.*", "");
        assertThat(content.fieldNames()).contains(type);

        JsonObject schema = content.getJsonObject(type).getJsonObject("schema");
        if (schema.containsKey("$ref")) {
            validate(schema, new JsonObject(response.body()));
        }
        checkedRoutes.add(verb + " " + template);
    }

    private void validate(JsonObject reference, JsonObject body) {
        JsonObject schemas = at("#/components/schemas").copy();
        for (String name : schemas.fieldNames()) {
            JsonObject properties = schemas.getJsonObject(name).getJsonObject("properties", JsonObject.of());
            properties.fieldNames().forEach(field -> forbidUndocumentedFields(properties.getJsonObject(field)));
        }
        JsonObject root = reference.copy().put("$defs", schemas);
        forbidUndocumentedFields(root);
        JsonSchema schema = JsonSchema.of(new JsonObject(root.encode().replace("#/components/schemas/", "#/$defs/")));
        JsonSchemaOptions options = new JsonSchemaOptions()
                .setDraft(Draft.DRAFT202012)
                .setBaseUri("app://")
                .setOutputFormat(OutputFormat.Basic);

        OutputUnit result = Validator.create(schema, options).validate(body);
        assertThat(result.getValid())
                .as(() -> reference + " "
                        + result.getErrors().stream()
                                .map(OutputUnit::getError)
                                .distinct()
                                .toList() + " in " + body)
                .isTrue();
    }

    /**
     * Makes the schema strict. The published schemas allow additional fields for later versions, but this version must
     * not send any.
     */
    private static void forbidUndocumentedFields(JsonObject schema) {
        schema.getJsonObject("items", schema).put("unevaluatedProperties", false);
    }

    private JsonObject at(String reference) {
        return (JsonObject) JsonPointer.from(reference.substring(1)).queryJson(document);
    }

    private static Set<String> routesInSource() throws Exception {
        Set<String> routes = new HashSet<>();
        try (Stream<Path> files = Files.list(Path.of("src/main/java/io/github/indexercoordinator/node/http"))) {
            for (Path file : files.toList()) {
                ROUTE.matcher(Files.readString(file))
                        .results()
                        .forEach(route ->
                                routes.add(route.group(1) + " " + route.group(2).replaceAll(":(\\w+)", "{$1}")));
            }
        }
        assertThat(routes).isNotEmpty();
        return routes;
    }
}
