package io.quorate.embedded;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;

/// Starts embedded clusters whose clients take the path of a deployment: their node, node 1, forwards
/// statements to another in encoded messages.
public final class ForwardingClusters {
    private ForwardingClusters() {}

    public static QuorateCluster start(QuorateCluster.Options options) {
        QuorateCluster cluster = QuorateCluster.start(options, EncodingNetwork::new);
        pinLeader(cluster);
        return cluster;
    }

    /// Makes node 2 the leader of all new tables, which would otherwise follow their clients. They begin
    /// in the last region, whose placement outlasts the table that names it.
    public static void pinLeader(QuorateCluster cluster) {
        try (Connection connection = cluster.dataSource().getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE last_region ()");
            statement.execute("ALTER TABLE last_region TRANSFER LEADER TO 2");
            statement.execute("DROP TABLE last_region");
        } catch (SQLException failure) {
            throw new IllegalStateException("cannot move the leader to node 2", failure);
        }
    }
}
