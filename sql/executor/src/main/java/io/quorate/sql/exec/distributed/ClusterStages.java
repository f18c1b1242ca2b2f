package io.quorate.sql.exec.distributed;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Trace;
import io.quorate.common.error.QuorateException;
import io.quorate.common.trace.Step;
import io.quorate.common.version.ClusterFeature;
import io.quorate.raftstore.internal.ClusterHealth;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient;
import io.quorate.sql.exec.distributed.StagedQuery.Share;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.exec.runtime.Stages;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.exec.spill.NodeMemory;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.exec.spill.ShuffleOutput;
import io.quorate.sql.exec.spill.TemporaryFiles;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.explain.Meter;
import io.quorate.sql.version.RequiredVersion;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.TransactionManager;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// A node's part in queries that are spread over the nodes: it begins some, and carries out tasks of all.
public final class ClusterStages implements Stages {
    /// How many tasks a node carries out at the same time, however many processors it has: each may use as
    /// much memory as a query.
    private static final int TASKS_AT_ONCE_MAX = 4;

    /// A table with less than this share of the largest one's rows is not worth dividing inside its regions.
    private static final double DIVIDED_SHARE_MIN = 0.25;

    private final Env env;
    private final TransactionManager transactions;
    private final RegionClient regions;
    private final StageNodes nodes;
    private final StageHost host;
    private final NodeMemory memory;
    private final TemporaryFiles files;
    private final LongAdder tasksDone;
    private final LongAdder attempts;
    private final LongAdder failures;

    /// @param memory and `files`: what the queries of this node use too
    /// @param processors that this node can count on: more tasks would only be in each other's way
    public ClusterStages(
            Env env,
            TransactionManager transactions,
            RegionClient regions,
            ClusterMeta meta,
            Functions functions,
            NodeMemory memory,
            TemporaryFiles files,
            int processors) {
        this.env = env;
        this.transactions = transactions;
        this.regions = regions;
        this.nodes = new StageNodes(env, meta::nodes, () -> unreachableNodes(env, meta));
        this.memory = memory;
        this.files = files;
        host =
                new StageHost(
                        new StageTask.Surroundings(
                                env,
                                transactions,
                                new StageCodec(functions),
                                memory,
                                files,
                                env.metrics().counter("quorate_sql_stage_outputs_total")),
                        Math.clamp(processors, 1, TASKS_AT_ONCE_MAX));
        tasksDone = env.metrics().counter("quorate_sql_stage_tasks_total");
        attempts = env.metrics().counter("quorate_sql_stage_attempts_total");
        failures = env.metrics().counter("quorate_sql_stage_failures_total");
        env.metrics().gauge("quorate_sql_stage_queries_count", host::queryCount);
    }

    /// Begins to work for the gateways.
    public void start() {
        host.start();
    }

    @Override
    public @Nullable RowSource run(
            PlanNode.Staged part, Gateway gateway, ExecutionContext context) {
        long fileBytesMax = context.workspace().fileQuota().bytesMax();
        int tasks = TableShares.TASKS_PER_NODE * nodes.all().size();
        List<Stage> stages = StageCutter.cut(part.input(), tasks, gateway);
        if (stages == null
                || !RequiredVersion.isMet(
                        env.clusterVersion(),
                        required -> stages.forEach(each -> each.addBuiltIns(required)))) {
            return null;
        }
        List<StagedQuery.Plan> plans = plans(stages, tasks, context);
        for (Stage stage : stages) {
            if (stage.table() != null) {
                context.transaction().countAsRead(stage.table());
            }
        }
        List<TaskId> given = new ArrayList<>();
        try (StagedQuery query =
                new StagedQuery(
                        env,
                        nodes,
                        plans,
                        context.statement().readTimestamp(),
                        context.workspace().quotaBytes(),
                        fileBytesMax)) {
            RowSource rows =
                    giveAll(query, stages, plans, gateway, context, given)
                            ? collect(query, gateway, context)
                            : null;
            tasksDone.add(query.effort().tasks());
            attempts.add(query.effort().attempts());
            if (rows == null) {
                failures.increment();
            }
            Meter meter = context.meter();
            if (meter != null) {
                note(part, stages, query, meter);
            }
            return rows;
        } finally {
            given.forEach(host::letGo);
        }
    }

    /// The nodes that miss their heartbeats with this one. Not even the first query waits for them.
    private static List<NodeId> unreachableNodes(Env env, ClusterMeta meta) {
        ClusterHealth health = meta.membership().clusterHealth();
        return health.members().keySet().stream()
                .filter(node -> !health.areConnected(env.node(), node))
                .toList();
    }

    /// Carries out what is the gateway's; false where that failed. It fails again where the whole part is done
    /// here, if it is needed at all.
    ///
    /// @param given told what is held here from now on
    private boolean giveAll(
            StagedQuery query,
            List<Stage> stages,
            List<StagedQuery.Plan> plans,
            Gateway gateway,
            ExecutionContext context,
            List<TaskId> given) {
        try {
            for (int i = 0; i < plans.size(); i++) {
                if (stages.get(i).isGateways()) {
                    TaskId task = new TaskId(query.number(), i, 0, 1);
                    ShuffleOutput output =
                            rowsOf(stages.get(i), plans.get(i).parts(), gateway, context);
                    given.add(task);
                    host.hold(task, output);
                    query.give(new Output(task, env.node()), output.rows());
                }
            }
            return true;
        } catch (QuorateException failure) {
            Cancellation.check();
            query.fail(String.valueOf(failure.getMessage()));
            return false;
        }
    }

    private ShuffleOutput rowsOf(
            Stage stage, int parts, Gateway gateway, ExecutionContext context) {
        Workspace workspace =
                new Workspace(
                        memory,
                        files,
                        context.workspace().quotaBytes(),
                        context.workspace().fileQuota());
        boolean isWhole = false;
        try (RowSource rows = gateway.rows(stage.plan())) {
            ShuffleOutput output = new ShuffleOutput(workspace.spillable(), parts);
            RowHash hash = new RowHash(stage.keys(), stage.keyTypes());
            for (@Nullable Object[] row = rows.next(); row != null; row = rows.next()) {
                output.add(hash.of(row), row);
            }
            output.finish();
            isWhole = true;
            return output;
        } finally {
            if (!isWhole) {
                workspace.close();
            }
        }
    }

    private static void note(
            PlanNode.Staged part, List<Stage> stages, StagedQuery query, Meter meter) {
        meter.staged(part, query.effort());
        Map<PlanNode, Long> rows = new IdentityHashMap<>();
        for (int i = 0; i < stages.size(); i++) {
            PlanNode origin = stages.get(i).isGateways() ? null : stages.get(i).origin();
            if (origin != null && query.effort().failure() == null) {
                rows.merge(origin, query.rowsOf(i), Long::sum);
            }
        }
        rows.forEach(meter::noteElsewhere);
    }

    private List<StagedQuery.Plan> plans(List<Stage> stages, int tasks, ExecutionContext context) {
        Transaction reader = transactions.readAt(context.statement().readTimestamp());
        double dividedRows =
                DIVIDED_SHARE_MIN * stages.stream().mapToDouble(Stage::tableRows).max().orElse(0);
        List<List<Share>> shares =
                stages.stream()
                        .map(stage ->
                                shares(
                                        stage,
                                        tasks,
                                        stage.tableRows() >= dividedRows ? reader : null))
                        .toList();
        int[] parts = new int[stages.size()];
        Arrays.fill(parts, 1);
        for (int i = 0; i < parts.length; i++) {
            for (Stage.Source input : stages.get(i).inputs()) {
                for (int stage : input.stages()) {
                    parts[stage] = input.isCopied() ? 1 : shares.get(i).size();
                }
            }
        }
        List<StagedQuery.Plan> plans = new ArrayList<>();
        for (int i = 0; i < parts.length; i++) {
            Stage stage = stages.get(i);
            plans.add(
                    new StagedQuery.Plan(
                            stage.isGateways()
                                    ? null
                                    : StageCodec.write(stage, context.parameters()),
                            stage.inputs().stream().map(Stage.Source::stages).toList(),
                            shares.get(i),
                            parts[i]));
        }
        return plans;
    }

    /// @param reader as for [TableShares#of]
    private List<Share> shares(Stage stage, int tasks, @Nullable Transaction reader) {
        if (stage.isGateways()) {
            return List.of(Share.NOTHING);
        }
        KeyRange table = stage.table();
        if (table == null) {
            return Collections.nCopies(stage.isAlone() ? 1 : tasks, Share.NOTHING);
        }
        boolean isSpread = stage.isLarge() && ClusterFeature.FOLLOWER_SCANS.isActive(env);
        return TableShares.of(table, regions, isSpread, reader);
    }

    /// All rows; null where they have to be made at the gateway.
    private @Nullable RowSource collect(
            StagedQuery query, Gateway gateway, ExecutionContext context) {
        @Nullable HeldRows[] collected = new HeldRows[query.outputCount()];
        Trace trace = Trace.current();
        long mark = trace.begin(env);
        boolean isComplete = false;
        try {
            while (!isComplete) {
                List<Output> outputs = Cancellation.await(query.start());
                if (outputs.isEmpty()) {
                    query.checkNotCrashed();
                    return null;
                }
                isComplete = true;
                for (int i = 0; i < collected.length; i++) {
                    if (collected[i] == null) {
                        collected[i] = fetch(query, outputs.get(i), gateway, context);
                        isComplete &= collected[i] != null;
                    }
                }
            }
            return new CollectedRows(List.of(collected));
        } finally {
            trace.addKeysRead(query.keysRead());
            trace.end(env, mark, Step.STAGES);
            if (!isComplete) {
                for (HeldRows rows : collected) {
                    if (rows != null) {
                        rows.close();
                    }
                }
            }
        }
    }

    /// Null where the output is lost.
    private @Nullable HeldRows fetch(
            StagedQuery query, Output output, Gateway gateway, ExecutionContext context) {
        HeldRows held = context.workspace().holdRows();
        boolean isWhole = false;
        FetchedRows rows = new FetchedRows(env, List.of(output), 0, gateway.longValues());
        try {
            for (@Nullable Object[] row = rows.next(); row != null; row = rows.next()) {
                held.add(row);
            }
            isWhole = true;
            return held;
        } catch (QuorateException failure) {
            TaskId missing = rows.missing();
            if (missing == null) {
                throw failure;
            }
            query.lose(missing);
            return null;
        } finally {
            if (!isWhole) {
                held.close();
            }
        }
    }
}
