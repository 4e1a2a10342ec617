package io.github.indexercoordinator.testing;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A browser page that a test can inspect and send input to. It records the page's errors and warnings. */
public final class BrowserPage {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Map<String, Integer> KEYS =
            Map.of("Tab", 9, "Enter", 13, "Escape", 27, "ArrowRight", 39, "ArrowLeft", 37);
    /**
     * Chromium aborts its requests with this error, even on loopback, when an address of the host changes. That happens
     * whenever a parallel test starts or stops a container.
     */
    private static final String NETWORK_CHANGED = "net::ERR_NETWORK_CHANGED";

    private static final int MAX_RELOADS = 5;

    private final DevTools devTools;
    private final List<String> problems = new CopyOnWriteArrayList<>();
    private final AtomicBoolean networkChanged = new AtomicBoolean();

    BrowserPage(DevTools devTools) {
        this.devTools = devTools;
        devTools.listen(this::onMessage);
        List.of("Page", "Runtime", "Log", "Audits", "Performance")
                .forEach(domain -> devTools.command(domain + ".enable"));
        size(1280, 900);
    }

    private void onMessage(JsonObject message) {
        JsonObject params = message.getJsonObject("params", new JsonObject());
        switch (message.getString("method", "")) {
            case "Runtime.exceptionThrown" -> problems.add(params.encode());
            case "Log.entryAdded" -> recordIfProblem(params.getJsonObject("entry"), "level");
            case "Runtime.consoleAPICalled" -> recordIfProblem(params, "type");
            case "Audits.issueAdded" -> policy(params.getJsonObject("issue"));
            default -> {
                // Other messages are irrelevant.
            }
        }
    }

    private void recordIfProblem(JsonObject entry, String level) {
        if (entry.getString("text", "").contains(NETWORK_CHANGED)) {
            networkChanged.set(true);
        } else if (List.of("error", "warning").contains(entry.getString(level))) {
            problems.add(entry.encode());
        }
    }

    private void policy(JsonObject issue) {
        if (issue.getString("code").equals("ContentSecurityPolicyIssue")) {
            problems.add(issue.encode());
        }
    }

    /** The errors, warnings and content security policy violations so far. */
    public List<String> problems() {
        return problems;
    }

    /** Makes this the visible tab. A hidden page does not poll. */
    public void bringToFront() {
        devTools.command("Page.bringToFront");
    }

    /** Accepts a test server's self-signed certificate. */
    public void acceptAnyCertificate() {
        devTools.command("Security.setIgnoreCertificateErrors", JsonObject.of("ignore", true));
    }

    /** Navigates to a URL, and waits until the document has loaded. */
    public void open(String url) throws Exception {
        networkChanged.set(false);
        JsonObject result = devTools.command("Page.navigate", new JsonObject().put("url", url));
        if (NETWORK_CHANGED.equals(result.getString("errorText"))) {
            networkChanged.set(true);
        }
        await("document.readyState === 'complete'");
        repeatAbortedLoad();
    }

    /** Reloads the page, and returns once the new document has loaded. */
    public void reload() throws Exception {
        networkChanged.set(false);
        reloadOnce();
        repeatAbortedLoad();
    }

    /** Reloads the page if a network change has aborted its load, because the browser never retries a script. */
    private void repeatAbortedLoad() throws Exception {
        for (int reloads = 0; reloads < MAX_RELOADS && networkChanged.getAndSet(false); reloads++) {
            reloadOnce();
        }
    }

    private void reloadOnce() throws Exception {
        run("globalThis.beforeReload = true; null");
        devTools.command("Page.reload");
        awaitAcrossReloads("!globalThis.beforeReload && document.readyState === 'complete'");
    }

    /** Like {@link #await}, for a page that may reload meanwhile. */
    public void awaitAcrossReloads(String expression) throws Exception {
        // The browser rejects an expression that is evaluated during navigation.
        Eventually.eventually(expression, LIMIT, () -> {
            try {
                return Boolean.TRUE.equals(value(expression));
            } catch (AssertionError navigating) {
                return false;
            }
        });
    }

    /** Saves the page's downloads in a directory. */
    public void downloadTo(Path directory) {
        devTools.command(
                "Browser.setDownloadBehavior",
                JsonObject.of("behavior", "allow", "downloadPath", directory.toString()));
    }

    /** Evaluates a JavaScript expression. If the result is a promise, waits for its value. */
    public @Nullable Object value(String expression) {
        JsonObject answer = devTools.command(
                "Runtime.evaluate",
                new JsonObject()
                        .put("expression", expression)
                        .put("awaitPromise", true)
                        .put("returnByValue", true));
        if (answer.containsKey("exceptionDetails")) {
            throw new AssertionError(answer.getJsonObject("exceptionDetails").encode());
        }
        return answer.getJsonObject("result").getValue("value");
    }

    /** Executes JavaScript statements, which must not yield a value. */
    public void run(String statements) {
        Object value = value(statements);
        if (value != null) {
            throw new AssertionError(statements + " has a value: " + value);
        }
    }

    /** Waits until an expression is true. */
    public void await(String expression) throws Exception {
        try {
            Eventually.eventually(expression, LIMIT, () -> Boolean.TRUE.equals(value(expression)));
        } catch (AssertionError never) {
            throw new AssertionError(never.getMessage() + "; the page's problems: " + problems, never);
        }
    }

    /** Waits until an element that matches the selector contains the text. */
    public void awaitText(String selector, String text) throws Exception {
        try {
            await("[...document.querySelectorAll(%s)].some((node) => node.textContent.includes(%s))"
                    .formatted(quoted(selector), quoted(text)));
        } catch (AssertionError never) {
            throw new AssertionError("%s never said \"%s\" but: %s".formatted(selector, text, text(selector)), never);
        }
    }

    /** The text of all elements that match a selector, joined by newlines. */
    public String text(String selector) {
        return String.valueOf(value("[...document.querySelectorAll(%s)].map((node) => node.textContent).join('\\n')"
                .formatted(quoted(selector))));
    }

    /** Waits for an element that matches a selector, and clicks the first one. */
    public void click(String selector) throws Exception {
        await("document.querySelector(%s) !== null".formatted(quoted(selector)));
        run("document.querySelector(%s).click()".formatted(quoted(selector)));
    }

    /** Presses and releases a key: Tab, Enter, Escape, ArrowLeft or ArrowRight. */
    public void press(String key) {
        JsonObject event =
                new JsonObject().put("key", key).put("code", key).put("windowsVirtualKeyCode", KEYS.get(key));
        if (key.equals("Enter")) {
            event.put("text", "\r");
        }
        devTools.command("Input.dispatchKeyEvent", event.copy().put("type", "keyDown"));
        devTools.command("Input.dispatchKeyEvent", event.put("type", "keyUp"));
    }

    /** Types text into the focused element. */
    public void type(String text) {
        devTools.command("Input.insertText", new JsonObject().put("text", text));
    }

    public void size(int width, int height) {
        devTools.command(
                "Emulation.setDeviceMetricsOverride",
                new JsonObject()
                        .put("width", width)
                        .put("height", height)
                        .put("deviceScaleFactor", 1)
                        .put("mobile", width < 600));
    }

    /** Emulates the user's preferred color scheme, {@code dark} or {@code light}. */
    public void prefer(String scheme) {
        JsonObject feature =
                new JsonObject().put("name", "prefers-color-scheme").put("value", scheme);
        devTools.command("Emulation.setEmulatedMedia", new JsonObject().put("features", new JsonArray().add(feature)));
    }

    /** Disables the content security policy for a test's own scripts, starting with the next {@link #open}. */
    public void bypassContentSecurityPolicy() {
        devTools.command("Page.setBypassCSP", new JsonObject().put("enabled", true));
    }

    /** The time that the page's main thread has been busy so far, in seconds. */
    public double mainThreadSeconds() {
        return devTools.command("Performance.getMetrics").getJsonArray("metrics").stream()
                .map(JsonObject.class::cast)
                .filter(metric -> metric.getString("name").equals("TaskDuration"))
                .mapToDouble(metric -> metric.getDouble("value"))
                .sum();
    }

    /** Saves a screenshot as a PNG file. */
    public void screenshot(Path file) throws IOException {
        String image = devTools.command("Page.captureScreenshot").getString("data");
        Files.write(file, Base64.getDecoder().decode(image));
    }

    private static String quoted(String text) {
        return new JsonArray().add(text).encode().replaceAll("^\\[|]$", "");
    }
}
