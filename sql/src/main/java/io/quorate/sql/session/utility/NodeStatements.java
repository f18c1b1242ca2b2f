package io.quorate.sql.session.utility;

import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeStatus;
import io.quorate.raftstore.internal.NodeHealth;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.ddl.region.TableReplicas;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.session.transaction.TransactionState;
import io.quorate.sql.type.SqlType;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.ClusterNodes;
import io.quorate.tso.internal.ClusterClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// SHOW NODES and ALTER NODE.
final class NodeStatements {
    static final List<OutputColumn> COLUMNS =
            List.of(
                    OutputColumn.computed("node", SqlType.INT4),
                    OutputColumn.computed("address", SqlType.TEXT),
                    OutputColumn.computed("zone", SqlType.TEXT),
                    OutputColumn.computed("state", SqlType.TEXT),
                    OutputColumn.computed("liveness", SqlType.TEXT),
                    OutputColumn.computed("replicas", SqlType.INT4),
                    OutputColumn.computed("leaders", SqlType.INT4),
                    OutputColumn.computed("load", SqlType.INT8),
                    OutputColumn.computed("max_version", SqlType.INT4),
                    OutputColumn.computed("cluster_version", SqlType.INT4),
                    OutputColumn.computed("clock_offset_ms", SqlType.INT8),
                    OutputColumn.computed("oracle_offset_ms", SqlType.INT8),
                    OutputColumn.computed("under_replicated", SqlType.INT4),
                    OutputColumn.computed("cpu_percent", SqlType.INT4),
                    OutputColumn.computed("disk_percent", SqlType.INT4));

    private final ClusterMeta meta;
    private final TransactionState transactions;

    NodeStatements(ClusterMeta meta, TransactionState transactions) {
        this.meta = meta;
        this.transactions = transactions;
    }

    /// Also works without a majority.
    UtilityResult show() {
        ClusterNodes membership = membership();
        long version = membership.map().version();
        ClusterClock clock = ClusterClock.of(meta);
        Map<NodeId, ClusterClock.Offsets> clocks = clock == null ? Map.of() : clock.offsets();
        List<@Nullable Object[]> rows = new ArrayList<>();
        for (NodeHealth health : membership.health()) {
            NodeStatus status = health.status();
            NodeRecord node = status.node();
            boolean answers = health.state().isAnswering();
            Integer underReplicated = health.underReplicated();
            NodeHealth.Use use = health.use();
            ClusterClock.Offsets offsets = clocks.get(node.id());
            rows.add(
                    new @Nullable Object[] {
                        (long) node.id().value(),
                        node.address().isEmpty() ? null : node.address(),
                        node.zone().isEmpty() ? null : node.zone(),
                        node.state().label(),
                        node.isMember() ? health.state().label() : null,
                        answers ? (long) status.replicas() : null,
                        answers ? (long) status.leaders() : null,
                        answers ? status.load() : null,
                        (long) node.versions().newest(),
                        version,
                        offsets == null ? null : offsets.clockMillis(),
                        offsets == null ? null : offsets.oracleMillis(),
                        underReplicated == null ? null : underReplicated.longValue(),
                        use == null ? null : (long) use.cpuPercent(),
                        use == null ? null : (long) use.diskPercent()
                    });
        }
        return new UtilityResult.Rows(rows, "SHOW");
    }

    String alter(UtilityStatement.AlterNode alter) {
        if (transactions.isExplicit()) {
            throw new QuorateException(
                    ErrorCode.ACTIVE_SQL_TRANSACTION,
                    "ALTER NODE cannot run inside a transaction block");
        }
        if (transactions.isReadOnly()) {
            throw new QuorateException(
                    ErrorCode.READ_ONLY_SQL_TRANSACTION,
                    "cannot execute ALTER NODE in a read-only transaction");
        }
        ClusterNodes membership = membership();
        if (alter.node() < 1
                || !membership.currentMap().nodes().containsKey(new NodeId(alter.node()))) {
            throw new QuorateException(
                            ErrorCode.UNDEFINED_OBJECT, "node " + alter.node() + " does not exist")
                    .withHint("SHOW NODES lists the nodes.");
        }
        NodeId node = new NodeId(alter.node());
        if (alter.decommission()) {
            membership.decommission(node, TableReplicas.maxOf(transactions.schema().catalog()));
        } else {
            membership.recommission(node);
        }
        return "ALTER NODE";
    }

    private ClusterNodes membership() {
        ClusterNodes membership = meta.membership();
        if (membership == null) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED, "this engine runs on a fixed list of nodes");
        }
        return membership;
    }
}
