package io.quorate.tests.clients;

import io.quorate.embedded.ForwardingClusters;
import io.quorate.embedded.QuorateCluster;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;

/// Three nodes and the ways to reach them. The first [forwards][ForwardingClusters] its statements.
public final class TestCluster implements AutoCloseable {
    private static final String HOST = "127.0.0.1";

    private final QuorateCluster cluster;
    private final List<Integer> ports;

    /// `-Dquorate.regionBytes=2000` runs a suite on tiny regions.
    TestCluster() throws IOException {
        this(Long.getLong("quorate.regionBytes", QuorateCluster.Options.DEFAULT.regionBytes()));
    }

    TestCluster(long regionBytes) throws IOException {
        cluster =
                ForwardingClusters.start(
                        QuorateCluster.Options.DEFAULT.withRegionBytes(regionBytes));
        ports = List.of(cluster.port(1), cluster.port(2), cluster.port(3));
    }

    public List<Integer> ports() {
        return ports;
    }

    /// Of the first node.
    public String url() {
        return url(HOST + ":" + ports.getFirst());
    }

    /// Of several hosts, in the order given.
    public String url(List<Integer> hostPorts) {
        return url(
                hostPorts.stream().map(port -> HOST + ":" + port).collect(Collectors.joining(",")));
    }

    private static String url(String hosts) {
        return "jdbc:postgresql://" + hosts + "/quorate";
    }

    public Connection connect() throws SQLException {
        return connect(Map.of());
    }

    /// @param properties the driver's
    public Connection connect(Map<String, String> properties) throws SQLException {
        return connect(url(), properties);
    }

    public Connection connect(String url, Map<String, String> properties) throws SQLException {
        Properties all = new Properties();
        all.setProperty("user", "quorate");
        all.putAll(properties);
        return DriverManager.getConnection(url, all);
    }

    @Override
    public void close() throws IOException {
        cluster.close();
    }
}
