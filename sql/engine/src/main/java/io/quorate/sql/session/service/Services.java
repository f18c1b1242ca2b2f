package io.quorate.sql.session.service;

import io.quorate.common.env.Env;
import io.quorate.region.api.RegionClient;
import io.quorate.sql.activity.ClusterSessions;
import io.quorate.sql.api.ClientLimits;
import io.quorate.sql.bind.Binder;
import io.quorate.sql.ddl.DdlExecutor;
import io.quorate.sql.ddl.DdlStatements;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.statistics.ClusterUsage;
import io.quorate.sql.ddl.statistics.StatisticsKeeper;
import io.quorate.sql.exec.backfill.Builds;
import io.quorate.sql.exec.distributed.ClusterStages;
import io.quorate.sql.exec.spill.NodeMemory;
import io.quorate.sql.exec.spill.TemporaryFiles;
import io.quorate.sql.feed.log.ChangeLog;
import io.quorate.sql.feed.slot.SlotStore;
import io.quorate.sql.internal.job.Jobs;
import io.quorate.sql.internal.replication.Publisher;
import io.quorate.sql.largeobject.LargeObjectIds;
import io.quorate.sql.lock.ClusterLocks;
import io.quorate.sql.monitor.StatementMonitor;
import io.quorate.sql.notify.NotificationHub;
import io.quorate.sql.optimize.Planner;
import io.quorate.sql.sequence.Sequences;
import io.quorate.sql.session.plancache.PlanCache;
import io.quorate.sql.session.setting.LogSettings;
import io.quorate.sql.session.setting.NodeSettings;
import io.quorate.tso.api.ClusterMeta;
import io.quorate.tso.api.ClusterNodes;
import io.quorate.txn.internal.NodeTransactions;

/// What all sessions of a node share.
///
/// @param memory what the queries of the node may hold together
public record Services(
        Env env,
        NodeTransactions transactions,
        ClusterMeta meta,
        SchemaManager schemas,
        DdlExecutor ddl,
        DdlStatements ddlStatements,
        Sequences sequences,
        LargeObjectIds largeObjectIds,
        StatisticsKeeper statistics,
        ClusterUsage usage,
        Binder binder,
        Planner planner,
        PlanCache plans,
        CatalogFunctions catalogFunctions,
        NodeMemory memory,
        ClientLimits limits,
        TemporaryFiles files,
        ClusterStages stages,
        Jobs jobs,
        Builds builds,
        ClusterSessions sessions,
        ClusterLocks locks,
        NotificationHub notifications,
        ChangeLog changeLog,
        SlotStore slots,
        Publisher.Connector publishers,
        StatementMonitor monitor,
        LogSettings logSettings,
        NodeSettings nodeSettings,
        RegionClient regions,
        long startMicros) {

    /// The number by which clients tell this cluster from others.
    public long systemIdentifier() {
        ClusterNodes membership = meta.membership();
        return membership == null ? 0 : membership.map().id() & Long.MAX_VALUE;
    }
}
