package io.quorate.server.console;

import io.quorate.server.net.http.Response;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The console's files, from this package's resources. They are served as they are written; there is no build step.
final class Assets {
    private static final Pattern FILE = Pattern.compile("/([a-z]+\\.([a-z]+))");
    private static final Map<String, String> TYPES =
            Map.of(
                    "html", "text/html; charset=utf-8",
                    "css", "text/css; charset=utf-8",
                    "js", "text/javascript; charset=utf-8",
                    "svg", "image/svg+xml");

    private Assets() {}

    static Response get(String path) {
        Matcher file = FILE.matcher(path.equals("/") ? "/index.html" : path);
        String type = file.matches() ? TYPES.get(file.group(2)) : null;
        if (type != null) {
            try (InputStream in = Assets.class.getResourceAsStream(file.group(1))) {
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
