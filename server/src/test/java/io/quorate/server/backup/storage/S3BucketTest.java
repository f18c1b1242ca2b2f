package io.quorate.server.backup.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Retries and deletions, on a loopback server and in simulated time.
final class S3BucketTest {
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final AtomicLong nanos = new AtomicLong();
    private HttpServer server;

    @AfterEach
    void stopServer() {
        server.stop(0);
    }

    @ParameterizedTest
    @CsvSource({"500, InternalError", "503, SlowDown", "502, BadGateway", "400, RequestTimeout"})
    void anOutageOfAHundredSecondsIsWaitedOut(int status, String code) throws IOException {
        try (S3Bucket bucket =
                bucket(exchange -> {
                    if (seconds() < 100) {
                        refuse(exchange, status, code);
                    } else {
                        reply(exchange, 200, "text");
                    }
                })) {
            assertThat(bucket.get("a", null)).asString().isEqualTo("text");
        }
    }

    @Test
    void anOutageFailsAfterTwoMinutesOrTenSecondsIfTheServerNeverAnswered() throws IOException {
        try (S3Bucket used = bucket(exchange -> reply(exchange, 200, "text"));
                S3Bucket unused = connect()) {
            used.get("a", null);
            server.stop(0);
            assertThatThrownBy(() -> used.get("a", null)).hasMessageContaining("cannot read");
            assertThat(seconds()).isBetween(120L, 125L);
            nanos.set(0);
            assertThatThrownBy(() -> unused.get("a", null)).hasMessageContaining("cannot read");
            assertThat(seconds()).isBetween(10L, 15L);
        }
    }

    @Test
    void onlyTheKeysThatFailedAreDeletedAgain() throws IOException {
        try (S3Bucket bucket = bucket(exchange -> failKey(exchange, "InternalError", 2))) {
            bucket.delete(List.of("a", "b"));
        }
        assertThat(requests)
                .containsExactly("POST /bucket p/a p/b", "POST /bucket p/b", "POST /bucket p/b");
    }

    @Test
    void aKeyThatIsRefusedForGoodFailsAtOnce() throws IOException {
        try (S3Bucket bucket = bucket(exchange -> failKey(exchange, "AccessDenied", 2))) {
            assertThatThrownBy(() -> bucket.delete(List.of("a", "b")))
                    .hasMessageContaining("AccessDenied: p/b");
        }
        assertThat(requests).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"501, NotImplemented", "400, NotImplemented", "405, MethodNotAllowed"})
    void deletesOneByOneWithoutDeleteObjects(int status, String code) throws IOException {
        delete(status, code, "a", "missing", "c");
        assertThat(requests)
                .containsExactly(
                        "POST /bucket p/a p/missing",
                        "DELETE /bucket/p/a",
                        "DELETE /bucket/p/missing",
                        "DELETE /bucket/p/c");
    }

    @Test
    void otherRefusalsAreErrors() {
        assertThatThrownBy(() -> delete(403, "AccessDenied", "a"))
                .hasMessageContaining("AccessDenied");
        assertThat(requests).containsExactly("POST /bucket p/a");
        server.stop(0);
        assertThatThrownBy(() -> delete(501, "NotImplemented", "a", "locked"))
                .hasMessageContainingAll("s3://bucket/p/locked", "AccessDenied");
    }

    private void delete(int batchStatus, String batchCode, String... keys) throws IOException {
        try (S3Bucket bucket =
                bucket(exchange -> {
                    switch (exchange.getRequestURI().getPath()) {
                        case "/bucket" -> refuse(exchange, batchStatus, batchCode);
                        case "/bucket/p/missing" -> refuse(exchange, 404, "NoSuchKey");
                        case "/bucket/p/locked" -> refuse(exchange, 403, "AccessDenied");
                        default -> exchange.sendResponseHeaders(204, -1);
                    }
                })) {
            bucket.delete(List.of(keys));
        }
    }

    /// Starts the server, which records each request with the keys in its body.
    private S3Bucket bucket(HttpHandler handler) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        String body =
                                new String(
                                        exchange.getRequestBody().readAllBytes(),
                                        StandardCharsets.UTF_8);
                        String keys =
                                Pattern.compile("<Key>(.*?)</Key>")
                                        .matcher(body)
                                        .results()
                                        .map(key -> " " + key.group(1))
                                        .collect(Collectors.joining());
                        requests.add(
                                exchange.getRequestMethod()
                                        + " "
                                        + exchange.getRequestURI().getPath()
                                        + keys);
                        handler.handle(exchange);
                    }
                });
        server.start();
        return connect();
    }

    private S3Bucket connect() {
        String endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
        return new S3Bucket(
                S3Address.parse("s3://bucket/p", endpoint, "here", true),
                S3Credentials.of(
                        Map.of("AWS_ACCESS_KEY_ID", "someone", "AWS_SECRET_ACCESS_KEY", "hunter2")),
                2,
                new S3Retries(nanos::get, nanos::addAndGet));
    }

    private long seconds() {
        return nanos.get() / 1_000_000_000;
    }

    /// Answers DeleteObjects. The first `times` answers have an error for the key `b`.
    private void failKey(HttpExchange exchange, String code, int times) throws IOException {
        String error =
                "<Error><Key>p/b</Key><Code>" + code + "</Code><Message>no</Message></Error>";
        reply(
                exchange,
                200,
                "<DeleteResult>" + (requests.size() <= times ? error : "") + "</DeleteResult>");
    }

    private static void refuse(HttpExchange exchange, int status, String code) throws IOException {
        reply(exchange, status, "<Error><Code>" + code + "</Code><Message>no</Message></Error>");
    }

    private static void reply(HttpExchange exchange, int status, String text) throws IOException {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }
}
