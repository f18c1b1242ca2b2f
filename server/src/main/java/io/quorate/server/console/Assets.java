package io.quorate.server.console;

import io.quorate.server.net.http.Response;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The console's files, from this package's resources and two other jars. They are served as they are written; there is no build step.
final class Assets {
    private static final Pattern FILE = Pattern.compile("/([a-z]+\\.([a-z]+))");
    private static final Map<String, String> TYPES =
            Map.of(
                    "html", "text/html; charset=utf-8",
                    "css", "text/css; charset=utf-8",
                    "js", "text/javascript; charset=utf-8",
                    "svg", "image/svg+xml");

    /// The version is that of `uplot.version` in the root pom.
    private static final String UPLOT = "/META-INF/resources/webjars/uplot/1.6.30/dist/";

    private static final Map<String, String> IN_OTHER_JARS =
            Map.of(
                    "uplot.js",
                    UPLOT + "uPlot.iife.min.js",
                    "uplot.css",
                    UPLOT + "uPlot.min.css",
                    "lanes.js",
                    "/io/quorate/labs/lanes.js",
                    "lanes.css",
                    "/io/quorate/labs/lanes.css");

    private Assets() {}

    static Response get(String path) {
        Matcher file = FILE.matcher(path.equals("/") ? "/index.html" : path);
        String type = file.matches() ? TYPES.get(file.group(2)) : null;
        if (type != null) {
            String resource = IN_OTHER_JARS.getOrDefault(file.group(1), file.group(1));
            try (InputStream in = Assets.class.getResourceAsStream(resource)) {
                if (in != null) {
                    return Response.of(200, type, in.readAllBytes());
                }
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        }
        return Response.text(404, "not found");
    }
}
