package io.github.indexercoordinator.testing;

import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** A headless browser with a temporary profile, which is deleted on close. */
public final class Chromium implements AutoCloseable {
    private static final List<Path> PLACES = Stream.of("chromium", "chromium-browser", "google-chrome")
            .map(name -> Path.of("/usr/bin", name))
            .toList();

    private final Path profile;
    private final Process process;
    private final Vertx vertx = Vertx.vertx();

    private Chromium(Path executable) throws IOException {
        profile = Files.createTempDirectory("chromium-");
        process = new ProcessBuilder(
                        executable.toString(),
                        "--headless=new",
                        // The browser loads only our own pages, and the sandbox does not work if the build runs as
                        // root.
                        "--no-sandbox",
                        "--disable-gpu",
                        "--disable-dev-shm-usage",
                        "--disable-background-networking",
                        "--no-first-run",
                        "--remote-debugging-port=0",
                        "--user-data-dir=" + profile,
                        "about:blank")
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    /** Whether Chromium or Chrome is installed on this machine. */
    public static boolean present() {
        return executable().isPresent();
    }

    private static Optional<Path> executable() {
        return PLACES.stream().filter(Files::isExecutable).findFirst();
    }

    /** Starts the browser, or skips the test if none is installed. */
    public static Chromium start() throws Exception {
        Optional<Path> executable = executable();
        Assumptions.assumeTrue(
                executable.isPresent(), "no Chromium: the dashboard is not tried (Debian: apt-get install chromium)");
        Chromium browser = new Chromium(executable.orElseThrow());
        // Chromium creates the file before it writes the port and a line break.
        Eventually.eventually(
                "Chromium listens",
                () -> Files.exists(browser.portFile())
                        && Files.readString(browser.portFile()).contains("\n"));
        return browser;
    }

    private Path portFile() {
        return profile.resolve("DevToolsActivePort");
    }

    /** Opens a blank page. */
    public BrowserPage page() throws Exception {
        int port = Integer.parseInt(Files.readAllLines(portFile()).get(0));
        HttpRequest created = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/json/new?about:blank"))
                .PUT(HttpRequest.BodyPublishers.noBody())
                .build();
        String answer = HttpClient.newHttpClient()
                .send(created, HttpResponse.BodyHandlers.ofString())
                .body();
        URI page = URI.create(new JsonArray("[" + answer + "]").getJsonObject(0).getString("webSocketDebuggerUrl"));
        return new BrowserPage(DevTools.connect(vertx, port, page.getPath()));
    }

    /** The CPU time that all of the browser's processes have used so far, in milliseconds. */
    public long processorMillis() {
        return Stream.concat(Stream.of(process.toHandle()), process.descendants())
                .flatMap(handle -> handle.info().totalCpuDuration().stream())
                .mapToLong(Duration::toMillis)
                .sum();
    }

    @Override
    public void close() {
        List<ProcessHandle> all = Stream.concat(process.descendants(), Stream.of(process.toHandle()))
                .toList();
        all.forEach(ProcessHandle::destroyForcibly);
        all.forEach(handle -> handle.onExit().join());
        Eventually.answer(vertx.close().map(true));
        Eventually.retryUntilSuccess(this::deleteProfile);
    }

    /** Deletes the profile. This can fail while the browser's last process is still writing to it. */
    private boolean deleteProfile() throws IOException {
        if (Files.exists(profile)) {
            try (Stream<Path> files = Files.walk(profile)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(file);
                }
            } catch (UncheckedIOException gone) {
                throw gone.getCause();
            }
        }
        return true;
    }
}
