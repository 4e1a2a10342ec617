import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Copies a CycloneDX SBOM from the first argument to the second, and adds the JDK that runs this program. */
final class RuntimeSbom {
    public static void main(String[] arguments) throws IOException {
        JsonObject sbom = new JsonObject(Files.readString(Path.of(arguments[0])));
        JsonObject runtime = runtime();
        sbom.getJsonArray("components").add(runtime);

        String program = sbom.getJsonObject("metadata").getJsonObject("component").getString("bom-ref");
        sbom.getJsonArray("dependencies").stream()
                .map(JsonObject.class::cast)
                .filter(dependency -> dependency.getString("ref").equals(program))
                .forEach(dependency -> dependency.getJsonArray("dependsOn").add(runtime.getString("bom-ref")));
        Files.writeString(Path.of(arguments[1]), sbom.encodePrettily() + "\n");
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
