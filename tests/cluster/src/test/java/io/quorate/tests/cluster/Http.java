package io.quorate.tests.cluster;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/// Requests to a node's HTTP port on loopback.
public final class Http {
    private Http() {}

    /// The status and the body, or why there is no answer.
    public static String get(int port, String path) {
        try {
            HttpURLConnection http =
                    (HttpURLConnection)
                            URI.create("http://127.0.0.1:" + port + path)
                                    .toURL()
                                    .openConnection(Proxy.NO_PROXY);
            http.setReadTimeout(20_000);
            int status = http.getResponseCode();
            try (var body = status == 200 ? http.getInputStream() : http.getErrorStream()) {
                return status + " " + new String(body.readAllBytes(), StandardCharsets.UTF_8);
            }
        } catch (IOException silent) {
            return silent.toString();
        }
    }
}
