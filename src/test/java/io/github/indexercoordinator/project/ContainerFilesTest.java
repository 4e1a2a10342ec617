package io.github.indexercoordinator.project;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

/** Checks {@code conf/container} for mistakes that a cluster would reveal only during a rollout or an outage. */
final class ContainerFilesTest {
    private final Map<String, JsonObject> manifests = new HashMap<>();

    ContainerFilesTest() throws IOException {
        for (Object document : new Yaml().loadAll(read("conf/container/kubernetes.yaml"))) {
            JsonObject manifest = new JsonArray(List.of(document)).getJsonObject(0);
            manifests.put(manifest.getString("kind"), manifest);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"StatefulSet", "CronJob"})
    void podMeetsTheRestrictedSecurityLevel(String kind) {
        JsonObject pod = pod(kind).getJsonObject("securityContext", new JsonObject());
        assertThat(pod.getBoolean("runAsNonRoot")).isTrue();
        assertThat(pod.getJsonObject("seccompProfile").getString("type")).isEqualTo("RuntimeDefault");

        JsonObject container = container(kind).getJsonObject("securityContext");
        assertThat(container.getBoolean("allowPrivilegeEscalation")).isFalse();
        assertThat(container.getJsonObject("capabilities").encode()).isEqualTo("{\"drop\":[\"ALL\"]}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"StatefulSet", "CronJob"})
    void imageHasTheTagThatTheDockerfilesBuild(String kind) throws IOException {
        String image = container(kind).getString("image");
        assertThat(image).contains(":").doesNotEndWith(":latest");
        assertThat(read("conf/container/Dockerfile")).contains("-t " + image + " ");
        assertThat(read("conf/container/jar.Dockerfile")).contains("-t " + image + " ");
    }

    @Test
    void stateDirectoryIsOnAWritablePersistentVolume() {
        JsonObject claim =
                spec("StatefulSet").getJsonArray("volumeClaimTemplates").getJsonObject(0);
        String volume = claim.getJsonObject("metadata").getString("name");
        JsonObject node = container("StatefulSet");

        assertThat(named(node.getJsonArray("env"), "XDG_STATE_HOME").getString("value"))
                .isEqualTo(named(node.getJsonArray("volumeMounts"), volume).getString("mountPath"));
        assertThat(pod("StatefulSet").getJsonObject("securityContext").getInteger("fsGroup"))
                .isPositive();
    }

    @Test
    void serviceKeepsItsEndpointsWhileRedisIsDown() {
        assertThat(spec("Service").getBoolean("publishNotReadyAddresses")).isTrue();
    }

    @Test
    void kubernetesCronJobIsNotRetriedOrRunConcurrently() {
        assertThat(spec("CronJob").getString("concurrencyPolicy")).isEqualTo("Forbid");
        assertThat(workload("CronJob").getInteger("backoffLimit")).isZero();
        assertThat(pod("CronJob").getString("restartPolicy")).isEqualTo("Never");
    }

    @Test
    void cronJobWaitsForTheNetworkAndKeepsItsOutput() {
        assertThat(container("CronJob").getJsonArray("args")).containsSubsequence("--wait=1h", "--capture", "--");
    }

    @Test
    void manualListsTheAlpinePackagesOfTheDockerfile() throws IOException {
        String packages = Pattern.compile("apk add --no-cache ([^;]+);")
                .matcher(read("conf/container/jar.Dockerfile"))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        assertThat(read("docs/reference/installation.md")).contains("apk add " + packages);
    }

    private JsonObject spec(String kind) {
        return Objects.requireNonNull(manifests.get(kind), kind).getJsonObject("spec");
    }

    /** The specification that holds the pod template. */
    private JsonObject workload(String kind) {
        JsonObject spec = spec(kind);
        return kind.equals("CronJob") ? spec.getJsonObject("jobTemplate").getJsonObject("spec") : spec;
    }

    private JsonObject pod(String kind) {
        return workload(kind).getJsonObject("template").getJsonObject("spec");
    }

    private JsonObject container(String kind) {
        JsonArray containers = pod(kind).getJsonArray("containers");
        assertThat(containers).hasSize(1);
        return containers.getJsonObject(0);
    }

    private static JsonObject named(JsonArray entries, String name) {
        return entries.stream()
                .map(JsonObject.class::cast)
                .filter(entry -> entry.getString("name").equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static String read(String file) throws IOException {
        return Files.readString(Path.of(file));
    }
}
