import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Copies a CycloneDX SBOM from the first argument to the second. It adds the JDK that runs this program, and removes
 * the library that the POM leaves out of the executable jar.
 */
final class RuntimeSbom {
    private static final String NOT_IN_JAR = "prometheus-metrics-exposition-formats";

    public static void main(String[] arguments) throws IOException {
        JsonObject sbom = new JsonObject(Files.readString(Path.of(arguments[0])));
        remove(sbom, find(sbom.getJsonArray("components"), "name", NOT_IN_JAR));
        JsonObject runtime = runtime();
        sbom.getJsonArray("components").add(runtime);

        String program = sbom.getJsonObject("metadata").getJsonObject("component").getString("bom-ref");
        find(sbom.getJsonArray("dependencies"), "ref", program)
                .getJsonArray("dependsOn")
                .add(runtime.getString("bom-ref"));
        Files.writeString(Path.of(arguments[1]), sbom.encodePrettily() + "\n");
    }

    /** Removes a component. The components that depended on it inherit its dependencies. */
    private static void remove(JsonObject sbom, JsonObject component) {
        String ref = component.getString("bom-ref");
        JsonArray dependencies = sbom.getJsonArray("dependencies");
        JsonObject removed = find(dependencies, "ref", ref);
        sbom.getJsonArray("components").remove(component);
        dependencies.remove(removed);
        for (Object user : dependencies) {
            JsonArray dependsOn = ((JsonObject) user).getJsonArray("dependsOn", new JsonArray());
            if (dependsOn.remove(ref)) {
                dependsOn.addAll(removed.getJsonArray("dependsOn"));
            }
        }
    }

    private static JsonObject find(JsonArray objects, String key, String value) {
        return objects.stream()
                .map(JsonObject.class::cast)
                .filter(object -> value.equals(object.getString(key)))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("the SBOM has no " + value));
    }

    private static JsonObject runtime() {
        String version = Runtime.version().toString();
        String purl = "pkg:generic/openjdk@" + URLEncoder.encode(version, StandardCharsets.UTF_8);
        return new JsonObject()
                .put("type", "platform")
                .put("bom-ref", purl)
                .put("publisher", System.getProperty("java.vendor"))
                .put("name", "openjdk")
                .put("version", version)
                .put("description", "The Java runtime in the Debian package and the tarball")
                .put("licenses", JsonArray.of(JsonObject.of("expression", "GPL-2.0-only WITH Classpath-exception-2.0")))
                // Vulnerability databases list every OpenJDK build under this vendor.
                .put("cpe", "cpe:2.3:a:oracle:openjdk:" + System.getProperty("java.version") + ":*:*:*:*:*:*:*")
                .put("purl", purl);
    }
}
