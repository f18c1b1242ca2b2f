package io.quorate.sql.session.service;

import io.quorate.common.env.Env;
import io.quorate.region.api.RegionClient;
import io.quorate.sql.activity.ClusterSessions;
import io.quorate.sql.bind.Binder;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.vector.VectorBackpressure;
import io.quorate.sql.exec.distributed.ClusterStages;
import io.quorate.sql.exec.spill.NodeMemory;
import io.quorate.sql.exec.spill.TemporaryFiles;
import io.quorate.sql.feed.output.ChangeFeed;
import io.quorate.sql.largeobject.LargeObjectIds;
import io.quorate.sql.lock.ClusterLocks;
import io.quorate.sql.monitor.StatementMonitor;
import io.quorate.sql.notify.NotificationHub;
import io.quorate.sql.optimize.Planner;
import io.quorate.sql.sequence.Sequences;
import io.quorate.sql.session.overload.MemoryQueue;
import io.quorate.sql.session.plancache.PlanCache;
import io.quorate.sql.session.setting.NodeSettings;
import io.quorate.sql.statistics.ClusterUsage;
import io.quorate.sql.system.SystemCatalog;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.txn.internal.TransactionManager;

/// What a session needs of its node in order to plan and run statements. Only the classes that
/// assemble a session take all of it. They hand each part of the session what that part uses.
public record Services(
        Env env,
        TransactionManager transactions,
        ClusterMeta meta,
        RegionClient regions,
        SchemaManager schemas,
        SystemCatalog catalogFunctions,
        ClusterFunctions clusterFunctions,
        Planning planning,
        Execution execution,
        Coordination coordination,
        ChangeFeed feed,
        Sequences sequences,
        LargeObjectIds largeObjectIds,
        ClusterUsage usage,
        StatementMonitor monitor,
        NodeSettings settings) {
    /// Turns syntax trees into plans, and keeps those.
    public record Planning(Binder binder, Planner planner, PlanCache plans) {}

    /// Holds the rows of running plans, queues large ones, runs their stages on other nodes, and
    /// paces the writers of vector indexes.
    public record Execution(
            NodeMemory memory,
            MemoryQueue queue,
            TemporaryFiles files,
            ClusterStages stages,
            VectorBackpressure backpressure) {}

    /// Connects a session with the other sessions of the cluster.
    public record Coordination(
            ClusterSessions sessions, ClusterLocks locks, NotificationHub notifications) {}
}
