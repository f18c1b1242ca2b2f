package io.quorate.sql.session;

import io.quorate.common.env.Env;
import io.quorate.sql.activity.ClusterSessions;
import io.quorate.sql.api.ClientLimits;
import io.quorate.sql.bind.Binder;
import io.quorate.sql.cache.PlanCache;
import io.quorate.sql.ddl.DdlExecutor;
import io.quorate.sql.ddl.SchemaManager;
import io.quorate.sql.ddl.StatisticsKeeper;
import io.quorate.sql.exec.Stages;
import io.quorate.sql.plan.Planner;
import io.quorate.sql.sequence.Sequences;
import io.quorate.sql.spill.NodeMemory;
import io.quorate.sql.spill.TemporaryFiles;
import io.quorate.txn.api.TransactionManager;

/// What all sessions of a node share.
///
/// @param memory what the queries of the node may hold together
public record Services(
        Env env,
        TransactionManager transactions,
        SchemaManager schemas,
        DdlExecutor ddl,
        Sequences sequences,
        StatisticsKeeper statistics,
        Binder binder,
        Planner planner,
        PlanCache plans,
        CatalogFunctions catalogFunctions,
        String database,
        NodeMemory memory,
        ClientLimits limits,
        TemporaryFiles files,
        Stages stages,
        ClusterSessions sessions) {}
