package io.quorate.server.console;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorate.pgwire.ClientTls.Plaintext;
import io.quorate.server.monitor.NodeMonitor;
import io.quorate.server.net.http.HttpListener;
import io.quorate.server.node.LocalCluster;
import io.quorate.server.node.NodeFaults;
import io.quorate.server.node.QuorateNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Three nodes in this process, and the HTTP port of the first.
final class ServedCluster implements AutoCloseable {
    static final InetSocketAddress ANY_PORT =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private final LocalCluster cluster;
    private final List<Integer> sqlPorts;
    private final HttpListener http;

    record Reply(int status, String head, String body) {
        JsonNode json() throws IOException {
            if (status != 200) {
                throw new AssertionError(status + " " + body);
            }
            return new ObjectMapper().readTree(body);
        }
    }

    ServedCluster(Path directory) throws IOException {
        cluster =
                LocalCluster.start(
                        3,
                        directory,
                        1,
                        NodeFaults.NONE,
                        (_, reason, cause) -> {
                            throw new AssertionError(reason, cause);
                        });
        sqlPorts = cluster.listen("127.0.0.1", 0, false);
        cluster.nodes().forEach(QuorateNode::prepareLogins);
        http = new HttpListener(ANY_PORT, null, site(node(0)::monitor, Plaintext.ANY));
    }

    static Site site(Supplier<NodeMonitor> node, Plaintext plaintext) {
        return new Site(
                new RequestGuard(List.of("db.example"), plaintext), node, new ConsoleApi(node));
    }

    QuorateNode node(int index) {
        return cluster.nodes().get(index);
    }

    int port() {
        return http.address().getPort();
    }

    String url(int node) {
        return "jdbc:postgresql://127.0.0.1:" + sqlPorts.get(node) + "/quorate";
    }

    Connection connect(int node, String user, String password) throws SQLException {
        return DriverManager.getConnection(url(node), user, password);
    }

    /// Connects as the superuser, while that needs no password.
    Connection connect(int node, String database) throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + sqlPorts.get(node) + "/" + database,
                "quorate",
                "");
    }

    /// The rows of the last statement, each as its values joined by `|`.
    static List<String> run(Connection connection, String... statements) throws SQLException {
        List<String> rows = new ArrayList<>();
        try (Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                rows.clear();
                ResultSet result = statement.execute(sql) ? statement.getResultSet() : null;
                while (result != null && result.next()) {
                    List<String> values = new ArrayList<>();
                    for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                        values.add(result.getString(i));
                    }
                    rows.add(String.join("|", values));
                }
            }
        }
        return rows;
    }

    Reply get(String path, String... headers) throws IOException {
        return send(port(), "GET " + path, "", headers);
    }

    Reply post(String path, String json, String... headers) throws IOException {
        List<String> all = new ArrayList<>(List.of(headers));
        all.add("Content-Type: application/json");
        return send(port(), "POST " + path, json, all.toArray(String[]::new));
    }

    /// Over a plain socket to loopback, because the JDK's client does not let a test choose the Host header. The body
    /// is decoded as Latin-1, so its length is that in bytes.
    static Reply send(int port, String line, String body, String... headers) throws IOException {
        List<String> lines = new ArrayList<>(List.of(headers));
        if (lines.stream().noneMatch(header -> header.startsWith("Host:"))) {
            lines.add("Host: 127.0.0.1:" + port);
        }
        String request =
                "%s HTTP/1.1\r\n%s\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
                        .formatted(line, String.join("\r\n", lines), body.length(), body);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            String[] reply =
                    new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1)
                            .split("\r\n\r\n", 2);
            return new Reply(Integer.parseInt(reply[0].substring(9, 12)), reply[0], reply[1]);
        }
    }

    @Override
    public void close() {
        http.close();
        cluster.close();
    }
}
