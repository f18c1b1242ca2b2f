package io.quorate.sql.session.utility;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.NodeRecord;
import io.quorate.raftstore.api.NodeStatus;
import io.quorate.raftstore.internal.ClusterHealth;
import io.quorate.raftstore.internal.Diagnosis;
import io.quorate.raftstore.internal.NodeHealth;
import io.quorate.raftstore.internal.health.HealthJudgement;
import io.quorate.raftstore.internal.health.HealthReport;
import io.quorate.raftstore.internal.health.RecoveryPoint;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.ddl.recompute.ComputedDataJobs;
import io.quorate.sql.ddl.region.TableReplicas;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.internal.DrainWire;
import io.quorate.sql.parse.ast.UtilityStatement;
import io.quorate.sql.placement.CatalogPlacement;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.ActiveTransaction;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.session.transaction.TransactionBlock;
import io.quorate.sql.session.transaction.VisibleSchema;
import io.quorate.sql.type.SqlType;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.ClusterNodes;
import io.quorate.tso.internal.ClockOffsets;
import io.quorate.tso.internal.ClusterSurvey;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// SHOW NODES, SHOW HEALTH and ALTER NODE.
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
                    OutputColumn.computed("disk_percent", SqlType.INT4),
                    OutputColumn.computed("unavailable", SqlType.INT4),
                    OutputColumn.computed("connections", SqlType.INT4),
                    OutputColumn.computed("memory_bytes", SqlType.INT8),
                    OutputColumn.computed("memory_max_bytes", SqlType.INT8),
                    OutputColumn.computed("disk_free_bytes", SqlType.INT8),
                    OutputColumn.computed("version", SqlType.TEXT),
                    OutputColumn.computed("upgrade_held", SqlType.BOOL),
                    OutputColumn.computed("sync_ms", SqlType.FLOAT8),
                    OutputColumn.computed("pause_ms", SqlType.INT8),
                    OutputColumn.computed("round_trip_ms", SqlType.FLOAT8),
                    OutputColumn.computed("broken_links", SqlType.TEXT),
                    OutputColumn.computed("avoided_for", SqlType.TEXT),
                    OutputColumn.computed("problems", SqlType.TEXT));

    static final List<OutputColumn> HEALTH_COLUMNS =
            List.of(
                    OutputColumn.computed("topic", SqlType.TEXT),
                    OutputColumn.computed("subject", SqlType.TEXT),
                    OutputColumn.computed("verdict", SqlType.TEXT),
                    OutputColumn.computed("detail", SqlType.TEXT));

    private static final long CALL_NANOS = 10_000_000_000L;

    private final Env env;
    private final ClusterMeta meta;
    private final SchemaManager schemas;
    private final ActiveTransaction active;
    private final TransactionBlock block;
    private final VisibleSchema visibleSchema;

    NodeStatements(
            Env env, ClusterMeta meta, SchemaManager schemas, SessionTransaction transactions) {
        this.schemas = schemas;
        this.env = env;
        this.meta = meta;
        active = transactions.active();
        block = transactions.block();
        visibleSchema = transactions.visibleSchema();
    }

    /// Tests the links first, so that a script sees one that has just broken. Also works without a majority.
    private ClusterSurvey survey() {
        ClusterNodes membership = meta.membership();
        return new ClusterSurvey(
                env.node(),
                new Diagnosis(membership.probeHealth()),
                membership.health(),
                meta.clockOffsets(),
                ComputedDataJobs.problemsIn(schemas.leases().current()));
    }

    UtilityResult showHealth() {
        HealthJudgement judgement = new HealthJudgement(survey().facts(false));
        Cancellation.check();
        List<@Nullable Object[]> rows = new ArrayList<>();
        List<HealthReport.Row> facts = new ArrayList<>(judgement.report().rows());
        RecoveryPoint recoveryPoint = RecoveryPoint.of(env.metrics());
        if (recoveryPoint != null) {
            facts.add(recoveryPoint.row());
        }
        for (HealthReport.Row row : facts) {
            rows.add(
                    new @Nullable Object[] {
                        row.topic(), row.subject(), row.verdict(), row.detail()
                    });
        }
        return new UtilityResult.Rows(rows, "SHOW");
    }

    UtilityResult show() {
        ClusterSurvey survey = survey();
        Diagnosis diagnosis = survey.diagnosis();
        long version = meta.membership().map().version();
        List<@Nullable Object[]> rows = new ArrayList<>();
        Set<NodeId> holders = upgradeHolders(survey.nodes());
        for (NodeHealth health : survey.nodes()) {
            NodeStatus status = health.status();
            NodeRecord node = status.node();
            boolean answers = health.state().isAnswering();
            Integer underReplicated = health.underReplicated();
            Integer unavailable = health.unavailable();
            NodeHealth.Use use = health.use();
            NodeHealth.Host host = health.host();
            ClockOffsets offsets = survey.clocks().get(node.id());
            ClusterHealth.Member member = diagnosis.health().member(node.id());
            ClusterHealth.Vitals vitals = member == null ? null : member.vitals();
            ClusterHealth.Fault handicap = member == null ? null : member.handicap();
            Long roundTripMicros = diagnosis.majorityRoundTripMicros(node.id());
            List<String> disconnected =
                    diagnosis.disconnectedPeers(node.id()).stream()
                            .map(peer -> String.valueOf(peer.value()))
                            .toList();
            List<String> problems = survey.problemsOf(health);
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
                        use == null ? null : (long) use.diskPercent(),
                        unavailable == null ? null : unavailable.longValue(),
                        host == null ? null : (long) host.connections(),
                        host == null ? null : host.memoryBytes(),
                        host == null ? null : host.memoryBytesMax(),
                        host == null ? null : host.diskFreeBytes(),
                        host == null ? null : host.release(),
                        answers ? holders.contains(node.id()) : null,
                        vitals == null ? null : vitals.syncMicros() / 1000.0,
                        vitals == null ? null : vitals.pauseMillis(),
                        roundTripMicros == null ? null : roundTripMicros / 1000.0,
                        disconnected.isEmpty() ? null : String.join(",", disconnected),
                        handicap == null ? null : handicap.label(),
                        problems.isEmpty() ? null : String.join("; ", problems)
                    });
        }
        Cancellation.check();
        return new UtilityResult.Rows(rows, "SHOW");
    }

    private Set<NodeId> upgradeHolders(List<NodeHealth> nodes) {
        List<NodeId> answering =
                nodes.stream()
                        .filter(health -> health.state().isAnswering())
                        .map(health -> health.status().node().id())
                        .toList();
        return meta.membership().holdersAmong(answering);
    }

    /// Returns once the node has begun. Needs no majority.
    String drain(UtilityStatement.DrainNode drain) {
        requireOwnTransaction("ALTER NODE");
        NodeRecord node =
                drain.node() < 1
                        ? null
                        : meta.membership().map().nodes().get(new NodeId(drain.node()));
        if (node == null || !node.isMember()) {
            throw undefined(drain.node());
        }
        DrainWire.Request request =
                drain.resume()
                        ? DrainWire.Request.RESUME
                        : new DrainWire.Request(
                                true,
                                Objects.requireNonNullElse(drain.delaySeconds(), 0),
                                Objects.requireNonNullElse(
                                        drain.connectionSeconds(), DrainWire.TIMEOUT_SECONDS),
                                Objects.requireNonNullElse(
                                        drain.transactionSeconds(), DrainWire.TIMEOUT_SECONDS));
        CallResult<Boolean> result =
                env.network().call(node.id(), DrainWire.SERVICE, request, CALL_NANOS);
        Cancellation.check();
        if (result instanceof CallResult.Answered<Boolean>(Boolean isTaken) && isTaken) {
            return "ALTER NODE";
        }
        throw new QuorateException(
                        ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                        "node " + drain.node() + " does not answer, or is starting or stopping")
                .withHint("SHOW NODES has its state.");
    }

    String alter(UtilityStatement.AlterNode alter) {
        requireOwnTransaction("ALTER NODE");
        ClusterNodes membership = meta.membership();
        if (alter.node() < 1
                || !membership.currentMap().nodes().containsKey(new NodeId(alter.node()))) {
            throw undefined(alter.node());
        }
        NodeId node = new NodeId(alter.node());
        if (alter.decommission()) {
            CatalogPlacement placement = new CatalogPlacement(visibleSchema.schema().catalog());
            TableReplicas.decommission(node, placement.rules(), membership);
        } else {
            membership.recommission(node);
        }
        return "ALTER NODE";
    }

    /// Confirms a held upgrade.
    String upgradeCluster(SessionScope session) {
        String command = "ADMIN UPGRADE CLUSTER";
        requireOwnTransaction(command);
        if (!meta.membership().confirmUpgrade()) {
            session.warn("01000", "the cluster is already at version " + env.clusterVersion());
        }
        return command;
    }

    private void requireOwnTransaction(String command) {
        if (block.isExplicit()) {
            throw new QuorateException(
                    ErrorCode.ACTIVE_SQL_TRANSACTION,
                    command + " cannot run inside a transaction block");
        }
        if (active.isDeclaredReadOnly()) {
            throw new QuorateException(
                    ErrorCode.READ_ONLY_SQL_TRANSACTION,
                    "cannot execute " + command + " in a read-only transaction");
        }
    }

    private static QuorateException undefined(int node) {
        return new QuorateException(ErrorCode.UNDEFINED_OBJECT, "node " + node + " does not exist")
                .withHint("SHOW NODES lists the nodes.");
    }
}
