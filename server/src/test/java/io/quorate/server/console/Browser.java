package io.quorate.server.console;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.testing.Prerequisite;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Headless Chromium, driven over the WebDriver protocol by `chromedriver`. It resolves no names, so it
/// reaches nothing but 127.0.0.1.
final class Browser implements AutoCloseable {
    private static final Pattern STARTED = Pattern.compile("started successfully on port (\\d+)");
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Process driver;
    private String base;

    Browser() throws IOException, InterruptedException {
        Path program = Prerequisite.CHROMIUM.require();
        driver =
                new ProcessBuilder(program.toString(), "--port=0")
                        .redirectErrorStream(true)
                        .start();
        try {
            base = "http://127.0.0.1:" + portOf(driver.inputReader()) + "/session";
            base +=
                    "/"
                            + post(
                                            "",
                                            Map.of(
                                                    "capabilities",
                                                    Map.of(
                                                            "alwaysMatch",
                                                            capabilities(
                                                                    program.resolveSibling(
                                                                            "chromium")))))
                                    .get("sessionId")
                                    .asText();
        } catch (IOException | RuntimeException | AssertionError failed) {
            driver.destroy();
            throw failed;
        }
    }

    void open(String url) throws IOException, InterruptedException {
        post("/url", Map.of("url", url));
    }

    /// Waits until the page shows the text, and returns all that it shows.
    String await(String text) throws IOException, InterruptedException {
        String script =
                """
                const [text, done] = arguments, end = Date.now() + 90000;
                (function look() {
                  if (document.body.innerText.includes(text) || Date.now() > end) done(document.body.innerText);
                  else setTimeout(look, 100);
                })();
                """;
        String shown =
                post("/execute/async", Map.of("script", script, "args", List.of(text))).asText();
        if (!shown.contains(text)) {
            throw new AssertionError("\"" + text + "\" is not in:\n" + shown + "\n" + errors());
        }
        return shown;
    }

    JsonNode evaluate(String expression) throws IOException, InterruptedException {
        return post("/execute/sync", Map.of("script", "return " + expression, "args", List.of()));
    }

    void click(String xpath) throws IOException, InterruptedException {
        post(find(xpath) + "/click", Map.of());
    }

    /// Clicks twice in the middle of an element, without a pause.
    void doubleClick(String xpath) throws IOException, InterruptedException {
        JsonNode element = post("/element", Map.of("using", "xpath", "value", xpath));
        Map<String, Object> down = Map.of("type", "pointerDown", "button", 0);
        Map<String, Object> up = Map.of("type", "pointerUp", "button", 0);
        moveMouse(
                List.of(
                        Map.of("type", "pointerMove", "origin", element, "x", 0, "y", 0),
                        down,
                        up,
                        down,
                        up));
    }

    void type(String xpath, String text) throws IOException, InterruptedException {
        post(find(xpath) + "/value", Map.of("text", text));
    }

    /// Drags the mouse to the right from the middle of an element.
    void drag(String xpath, int pixels) throws IOException, InterruptedException {
        JsonNode element = post("/element", Map.of("using", "xpath", "value", xpath));
        List<Map<String, Object>> steps =
                List.of(
                        Map.of("type", "pointerMove", "origin", element, "x", 0, "y", 0),
                        Map.of("type", "pointerDown", "button", 0),
                        Map.of("type", "pointerMove", "origin", element, "x", pixels, "y", 0),
                        Map.of("type", "pointerUp", "button", 0));
        moveMouse(steps);
    }

    private void moveMouse(List<Map<String, Object>> steps)
            throws IOException, InterruptedException {
        post(
                "/actions",
                Map.of(
                        "actions",
                        List.of(Map.of("type", "pointer", "id", "mouse", "actions", steps))));
    }

    /// Uncaught exceptions and violations of the content security policy since the last call.
    List<String> errors() throws IOException, InterruptedException {
        List<String> errors = new ArrayList<>();
        for (JsonNode entry : post("/se/log", Map.of("type", "browser"))) {
            if (entry.get("level").asText().equals("SEVERE")
                    && !entry.get("source").asText().equals("network")) {
                errors.add(entry.get("message").asText());
            }
        }
        return errors;
    }

    /// Writes `target/screenshots/NAME.png`.
    void screenshot(String name) throws IOException, InterruptedException {
        String png = send(HttpRequest.newBuilder(URI.create(base + "/screenshot"))).asText();
        Path directory = Files.createDirectories(Path.of("target", "screenshots"));
        Files.write(directory.resolve(name + ".png"), Base64.getDecoder().decode(png));
    }

    @Override
    public void close() throws IOException {
        try {
            send(HttpRequest.newBuilder(URI.create(base)).DELETE());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            driver.descendants().forEach(ProcessHandle::destroy);
            driver.destroy();
            client.close();
        }
    }

    private static Map<String, Object> capabilities(Path browser) {
        List<String> flags =
                new ArrayList<>(
                        List.of(
                                "--headless",
                                "--disable-gpu",
                                "--disable-quic",
                                "--disable-dev-shm-usage",
                                "--disable-background-networking",
                                "--disable-component-update",
                                "--disable-sync",
                                "--no-first-run",
                                "--no-proxy-server",
                                "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
                                "--window-size=1280,1250"));
        if (System.getProperty("user.name").equals("root")) {
            flags.add("--no-sandbox");
        }
        return Map.of(
                "goog:chromeOptions",
                        Files.exists(browser)
                                ? Map.of("args", flags, "binary", browser.toString())
                                : Map.of("args", flags),
                "goog:loggingPrefs", Map.of("browser", "ALL"),
                "timeouts", Map.of("script", 100_000, "implicit", 150_000));
    }

    private static String portOf(BufferedReader output) throws IOException {
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            Matcher started = STARTED.matcher(line);
            if (started.find()) {
                return started.group(1);
            }
        }
        throw new IOException("chromedriver did not start");
    }

    /// Waits for an element, and returns its WebDriver path.
    String find(String xpath) throws IOException, InterruptedException {
        JsonNode found = post("/elements", Map.of("using", "xpath", "value", xpath));
        if (found.isEmpty()) {
            throw new AssertionError(
                    xpath + " is not in:\n" + evaluate("document.body.innerText").asText());
        }
        return "/element/" + found.get(0).elements().next().asText();
    }

    private JsonNode post(String path, Object body) throws IOException, InterruptedException {
        return send(
                HttpRequest.newBuilder(URI.create(base + path))
                        .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body))));
    }

    private JsonNode send(HttpRequest.Builder request) throws IOException, InterruptedException {
        HttpResponse<String> reply =
                client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        JsonNode value = JSON.readTree(reply.body()).get("value");
        if (reply.statusCode() != 200) {
            throw new AssertionError(value.path("message").asText());
        }
        return value;
    }
}
