package io.quorate.server.backup.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Deletion on a loopback server that refuses DeleteObjects.
final class S3BucketTest {
    private final List<String> requests = new CopyOnWriteArrayList<>();

    @ParameterizedTest
    @CsvSource({"501, NotImplemented", "400, NotImplemented", "405, MethodNotAllowed"})
    void deletesOneByOneWithoutDeleteObjects(int status, String code) throws IOException {
        delete(status, code, "a", "missing", "c");
        assertThat(requests)
                .containsExactly(
                        "POST /bucket",
                        "DELETE /bucket/p/a",
                        "DELETE /bucket/p/missing",
                        "DELETE /bucket/p/c");
    }

    @Test
    void otherRefusalsAreErrors() {
        assertThatThrownBy(() -> delete(403, "AccessDenied", "a"))
                .hasMessageContaining("AccessDenied");
        assertThat(requests).containsExactly("POST /bucket");
        assertThatThrownBy(() -> delete(501, "NotImplemented", "a", "locked"))
                .hasMessageContainingAll("s3://bucket/p/locked", "AccessDenied");
    }

    private void delete(int batchStatus, String batchCode, String... keys) throws IOException {
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        exchange.getRequestBody().readAllBytes();
                        String path = exchange.getRequestURI().getPath();
                        requests.add(exchange.getRequestMethod() + " " + path);
                        switch (path) {
                            case "/bucket" -> refuse(exchange, batchStatus, batchCode);
                            case "/bucket/p/missing" -> refuse(exchange, 404, "NoSuchKey");
                            case "/bucket/p/locked" -> refuse(exchange, 403, "AccessDenied");
                            default -> exchange.sendResponseHeaders(204, -1);
                        }
                    }
                });
        server.start();
        String endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
        S3Credentials credentials =
                S3Credentials.of(
                        Map.of("AWS_ACCESS_KEY_ID", "someone", "AWS_SECRET_ACCESS_KEY", "hunter2"));
        try (S3Bucket bucket =
                new S3Bucket(
                        S3Address.parse("s3://bucket/p", endpoint, "here", true), credentials, 2)) {
            bucket.delete(List.of(keys));
        } finally {
            server.stop(0);
        }
    }

    private static void refuse(HttpExchange exchange, int status, String code) throws IOException {
        byte[] body =
                ("<Error><Code>" + code + "</Code><Message>no</Message></Error>")
                        .getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }
}
