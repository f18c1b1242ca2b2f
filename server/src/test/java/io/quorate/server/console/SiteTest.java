package io.quorate.server.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.pgwire.ClientTls.Plaintext;
import io.quorate.server.cli.QuorateCommand;
import io.quorate.server.console.ServedCluster.Reply;
import io.quorate.server.net.http.HttpListener;
import io.quorate.server.security.NodeCertificates;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The HTTP port of a node that has not started yet.
@Timeout(60)
final class SiteTest {
    private static final Pattern REFERENCE =
            Pattern.compile("[\"'](?:\\./)?([a-z]+\\.(?:js|css|svg))[\"']");

    @AutoClose
    private final HttpListener http =
            new HttpListener(
                    ServedCluster.ANY_PORT, null, ServedCluster.site(() -> null, Plaintext.ANY));

    SiteTest() throws IOException {}

    @Test
    void aStartingNodeIsLiveButNotReady() throws IOException {
        assertThat(get("/health/live").status()).isEqualTo(200);
        assertThat(get("/health/ready").status()).isEqualTo(503);
        assertThat(get("/health/ready").body()).contains("waits for a majority");
        assertThat(get("/metrics").body())
                .contains("jvm_memory_used_bytes", "quorate_server_ready 0");
        assertThat(ServedCluster.send(port(), "OPTIONS /health/live", "").status()).isEqualTo(200);
        assertThat(ServedCluster.send(port(), "OPTIONS /health/ready", "").status()).isEqualTo(503);
    }

    @Test
    void onlyHealthChecksAnswerToAnyHost() throws IOException {
        for (String host : List.of("other.example", "127.0.0.1.other.example", "localhost@x", "")) {
            for (String path : List.of("/", "/metrics", "/api/session")) {
                assertThat(get(path, "Host: " + host).status()).as(host + path).isEqualTo(403);
            }
            assertThat(get("/health/live", "Host: " + host).status()).isEqualTo(200);
        }
        for (String host : List.of("localhost:1", "DB.example", "[::1]:2", "127.0.0.1")) {
            assertThat(get("/", "Host: " + host).status()).as(host).isEqualTo(200);
        }
    }

    @Test
    void theApiRefusesOtherOrigins() throws IOException {
        String host = "Host: localhost:1";
        for (String header :
                List.of(
                        "Origin: http://other.example",
                        "Origin: http://localhost:2",
                        "Origin: null",
                        "Sec-Fetch-Site: cross-site",
                        "Sec-Fetch-Site: same-site")) {
            assertThat(get("/api/session", host, header).status()).as(header).isEqualTo(403);
        }
        assertThat(get("/api/session", host, "Origin: http://localhost:1").status()).isEqualTo(503);
    }

    @Test
    void theConsoleNeedsTlsWhereSqlDoes(@TempDir Path directory) throws Exception {
        PrintWriter quiet = new PrintWriter(new StringWriter());
        QuorateCommand.run(
                quiet,
                "cert",
                "--ca=" + directory.resolve("ca"),
                "--out=" + directory.resolve("node"),
                "127.0.0.1");
        NodeCertificates certificates = new NodeCertificates(directory.resolve("node"));
        try (HttpListener both =
                        new HttpListener(
                                ServedCluster.ANY_PORT,
                                certificates,
                                ServedCluster.site(() -> null, Plaintext.NONE));
                HttpClient client =
                        HttpClient.newBuilder().sslContext(certificates.get()).build()) {
            int port = both.address().getPort();
            HttpRequest page =
                    HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port)).build();
            assertThat(client.send(page, BodyHandlers.ofString()).body())
                    .contains("<title>Quorate");
            assertThat(ServedCluster.send(port, "GET /", "").body()).contains("needs TLS");
            assertThat(ServedCluster.send(port, "POST /api/login", "").status()).isEqualTo(403);
            assertThat(ServedCluster.send(port, "GET /metrics", "").status()).isEqualTo(200);
        }
    }

    @Test
    void badRequestsAreRefused() throws IOException {
        for (String path :
                List.of("/Site.class", "/../logback.xml", "/%2e%2e/app.js", "/none.js")) {
            assertThat(get(path).status()).as(path).isEqualTo(404);
        }
        assertThat(get("/%zz").status()).isEqualTo(400);
        assertThat(ServedCluster.send(port(), "POST /metrics", "").status()).isEqualTo(405);
        assertThat(ServedCluster.send(port(), "HEAD /", "").body()).isEmpty();
    }

    @Test
    void silentConnectionsDoNotLockOutHealthChecks() throws IOException {
        List<Socket> silent = new ArrayList<>();
        try {
            while (silent.size() < 300) {
                silent.add(new Socket(http.address().getAddress(), port()));
            }
            assertThat(get("/health/live").status()).isEqualTo(200);
            assertThat(silent.getFirst().getInputStream().read()).isEqualTo(-1);
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }

    @Test
    void theFirstLoadIsSmallAndSelfContained() throws IOException {
        Set<String> files = new HashSet<>();
        Deque<String> open = new ArrayDeque<>(List.of(""));
        long compressedBytes = 0;
        while (!open.isEmpty()) {
            String path = "/" + open.pop();
            Reply file = get(path);
            assertThat(file.status()).as(path).isEqualTo(200);
            assertThat(file.head()).contains("default-src 'none'", "trusted-types 'none'");
            assertThat(
                            file.body()
                                    .replace("http://www.w3.org/2000/svg", "")
                                    .replace("/*! https://github.com/leeoniya/uPlot", ""))
                    .doesNotContain("http://", "https://", "innerHTML");
            compressedBytes += get(path, "Accept-Encoding: gzip").body().length();
            REFERENCE
                    .matcher(file.body())
                    .results()
                    .map(match -> match.group(1))
                    .filter(files::add)
                    .forEach(open::add);
        }
        assertThat(files).contains("style.css", "chart.js", "bank.js", "uplot.js", "lanes.js");
        assertThat(get("/app.js", "Accept-Encoding: gzip").head())
                .contains("content-encoding: gzip");
        assertThat(compressedBytes).isLessThan(100 << 10);
    }

    private int port() {
        return http.address().getPort();
    }

    private Reply get(String path, String... headers) throws IOException {
        return ServedCluster.send(port(), "GET " + path, "", headers);
    }
}
