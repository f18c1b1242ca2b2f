package io.quorate.tests.cluster.logging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.sun.net.httpserver.HttpServer;
import io.quorate.tests.cluster.GrowingCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node process exports to a collector that the test runs, and logs failed statements.
final class TraceExportTest {
    private static final String TRACE = "0123456789abcdef0123456789abcdef";
    private static final String FIRST_CALLER = "00000000000000a1";
    private static final String SECOND_CALLER = "00000000000000a2";

    private final List<ByteString> requests = new CopyOnWriteArrayList<>();

    /// @param text all of its bytes, for a search in its attributes
    private record Exported(String trace, String parent, String name, String text) {}

    @Test
    void spansArriveUnderTheirTraceParent(@TempDir Path directory) throws Exception {
        HttpServer collector =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        collector.createContext(
                "/v1/traces",
                exchange -> {
                    requests.add(ByteString.readFrom(exchange.getRequestBody()));
                    exchange.sendResponseHeaders(200, -1);
                    exchange.close();
                });
        collector.start();
        String ownTrace;
        try (GrowingCluster cluster = new GrowingCluster(directory, 1)) {
            cluster.start(
                    1,
                    "--id",
                    "1",
                    "--peers",
                    "1=" + cluster.address(1),
                    "--no-http",
                    "--otlp-endpoint",
                    "http://127.0.0.1:" + collector.getAddress().getPort());
            cluster.awaitServing(1, 1);
            ownTrace = runStatements(cluster.url(1));
            cluster.stop(1);
            assertThat(cluster.said(1))
                    .containsPattern("INFO .* statement .*sqlstate=\"23505\".* keys_read=")
                    .containsPattern("WARN .* statement .*sqlstate=\"42601\" stage=prepare")
                    .doesNotContain("secret");
        } finally {
            collector.stop(0);
        }

        List<Exported> spans = exported();
        assertThat(spans).extracting(Exported::trace).containsOnly(TRACE, ownTrace);
        assertThat(spans).extracting(Exported::name).contains("plan", "commit", "prewrite", "raft");
        assertThat(spans)
                .filteredOn(span -> span.parent().equals(FIRST_CALLER))
                .extracting(Exported::name)
                .containsExactly("transaction");
        assertThat(spans)
                .filteredOn(span -> span.parent().equals(SECOND_CALLER))
                .extracting(Exported::text)
                .singleElement()
                .asString()
                .contains("SELECT k FROM t");
        assertThat(spans)
                .filteredOn(span -> span.trace().equals(TRACE))
                .allMatch(span -> span.text().contains("shop=a1,pay=b2"));
        assertThat(fields(fields(requests, 1), 1))
                .allMatch(resource -> resource.toStringUtf8().contains("service.instance.id"));
        assertThat(spans.toString())
                .contains("23505", "error.type")
                .doesNotContain("secret", "unsampled");
    }

    /// Returns the id of a trace that has no caller.
    private static String runStatements(String url) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement sql = connection.createStatement()) {
            sql.execute("CREATE TABLE t (k text PRIMARY KEY)");
            sql.execute("SELECT 1 AS unsampled" + comment(FIRST_CALLER, "00"));
            connection.setAutoCommit(false);
            sql.execute("INSERT INTO t VALUES ('secret')" + comment(FIRST_CALLER, "01"));
            sql.execute("SELECT k FROM t" + comment(SECOND_CALLER, "01"));
            connection.setAutoCommit(true);
            sql.execute("ALTER SYSTEM SET slow_statement_threshold = -1");
            sql.execute("SET tracing = on");
            assertThatThrownBy(() -> sql.execute("INSERT INTO t VALUES ('secret')"))
                    .hasMessageContaining("duplicate");
            sql.execute("SET tracing = off");
            sql.execute("ALTER SYSTEM SET log_slow_and_failed = 'all'");
            assertThatThrownBy(() -> sql.execute("CREATE ROLE ann PASSWORD secret"))
                    .hasMessageContaining("syntax");
            try (ResultSet rows =
                    sql.executeQuery(
                            "SELECT trace_id FROM quorate_internal.traces WHERE traceparent IS NULL")) {
                assertThat(rows.next()).isTrue();
                return rows.getString(1);
            }
        }
    }

    private static String comment(String caller, String flags) {
        return " /*traceparent='00-"
                + TRACE
                + "-"
                + caller
                + "-"
                + flags
                + "',tracestate='shop%3Da1%2Cpay%3Db2'*/";
    }

    /// A request has resources in field 1, these have scopes in field 2, and those have spans in field 2.
    private List<Exported> exported() throws IOException {
        List<Exported> spans = new ArrayList<>();
        for (ByteString span : fields(fields(fields(requests, 1), 2), 2)) {
            spans.add(
                    new Exported(
                            hex(span, 1),
                            hex(span, 4),
                            fields(List.of(span), 5).getFirst().toStringUtf8(),
                            span.toStringUtf8()));
        }
        return spans;
    }

    private static String hex(ByteString message, int number) throws IOException {
        return HexFormat.of()
                .formatHex(ByteString.copyFrom(fields(List.of(message), number)).toByteArray());
    }

    private static List<ByteString> fields(List<ByteString> messages, int number)
            throws IOException {
        List<ByteString> values = new ArrayList<>();
        for (ByteString message : messages) {
            values.addAll(
                    UnknownFieldSet.parseFrom(message).getField(number).getLengthDelimitedList());
        }
        return values;
    }
}
