package io.quorate.sql.session.service;

import io.quorate.common.env.Env;
import io.quorate.region.api.RegionClient;
import io.quorate.sql.backfill.Builds;
import io.quorate.sql.bind.Binder;
import io.quorate.sql.ddl.DdlStatements;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.internal.job.Jobs;
import io.quorate.sql.internal.replication.Publisher;
import io.quorate.sql.optimize.Planner;
import io.quorate.sql.restore.History;
import io.quorate.sql.sequence.Sequences;
import io.quorate.sql.session.setting.LogSettings;
import io.quorate.sql.statistics.StatisticsKeeper;
import io.quorate.sql.system.SystemCatalog;
import io.quorate.tso.api.ClusterMeta;

/// What the statements without a plan need of their node: DDL, maintenance and administration.
public record UtilityServices(
        Env env,
        ClusterMeta meta,
        RegionClient regions,
        SchemaManager schemas,
        History history,
        DdlStatements ddlStatements,
        SchemaTools tools,
        StatisticsKeeper statistics,
        Publisher.Connector publishers,
        LogSettings logSettings) {
    /// Checks the expressions of a definition, and computes its rows and index entries.
    public record SchemaTools(
            Binder binder,
            Planner planner,
            SystemCatalog system,
            Sequences sequences,
            Jobs jobs,
            Builds builds) {}
}
