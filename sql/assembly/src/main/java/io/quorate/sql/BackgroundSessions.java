package io.quorate.sql;

import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.activity.ClusterSessions;
import io.quorate.sql.api.Session;
import io.quorate.sql.backup.SchemaSessions;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.ddl.online.ConcurrentIndexes;
import io.quorate.sql.ddl.online.JobSession;
import io.quorate.sql.ddl.recompute.YieldingSessions;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.internal.login.InternalClient;
import io.quorate.sql.session.SqlSession;
import io.quorate.sql.type.datetime.DateTimes;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/// Runs the schema changes of restores, upgrades and resumed index builds, in sessions without a client.
///
/// @param everywhere the sessions of all nodes
record BackgroundSessions(
        SchemaManager schemas, ClusterSessions everywhere, SessionFactory sessions)
        implements SchemaSessions, YieldingSessions.Engine {
    /// For a session without a client, whatever the defaults of its role and database.
    private static final Map<String, String> NO_TIMEOUT = Map.of("lock_timeout", "0");

    /// For the schema change of a restore. Writers queue behind its locks, so it gives up soon and is tried again.
    static final Map<String, String> RESTORING =
            Map.of(
                    "lock_timeout", "10s",
                    "client_min_messages", "notice",
                    "default_transaction_isolation", "read committed",
                    "default_transaction_read_only", "off",
                    "read_consistency", "leader");

    void resumeIndexJobs(long database, long table) {
        try (SqlSession session = openAsSuperuser(schemas.catalog(), database, NO_TIMEOUT)) {
            session.exemptFromStandby();
            session.runSteps(
                    "resuming index changes on relation " + table,
                    steps -> new ConcurrentIndexes(schemas, steps).resume(table));
        }
    }

    @Override
    public List<Session.Notice> run(
            ToLongFunction<Catalog> database, boolean commits, Consumer<DdlSession> change) {
        Catalog catalog = schemas.reload();
        long oid = database.applyAsLong(catalog);
        try (SqlSession session = openAsSuperuser(catalog, oid, RESTORING)) {
            return session.changeSchema("quorate restore", commits, change);
        }
    }

    @Override
    public long oldestTransactionMicros(long database) {
        long now = DateTimes.fromWallMillis(schemas.env().clock().wallMillis());
        return everywhere.in(database).stream()
                .filter(session -> session.transactionMicros() != 0)
                .mapToLong(session -> now - session.transactionMicros())
                .max()
                .orElse(0);
    }

    @Override
    public void changeSchema(
            RoleDescriptor role,
            long database,
            Consumer<Session> opened,
            Consumer<DdlSession> change) {
        try (SqlSession session = openForUpgrade(role, database, "1s")) {
            opened.accept(session);
            session.changeSchema("upgrading a table", true, change);
        }
    }

    @Override
    public void runSteps(
            RoleDescriptor role,
            long database,
            Consumer<Session> opened,
            Consumer<JobSession> steps) {
        try (SqlSession session = openForUpgrade(role, database, "1min")) {
            opened.accept(session);
            session.runSteps("upgrading a table", steps);
        }
    }

    private SqlSession openAsSuperuser(
            Catalog catalog, long database, Map<String, String> settings) {
        RoleDescriptor superuser = RoleDirectory.superuser(catalog.schema(database));
        return sessions.open(superuser, database, settings, InternalClient.BACKGROUND);
    }

    private SqlSession openForUpgrade(RoleDescriptor role, long database, String lockTimeout) {
        sessions.awaitUpgrade(database);
        return sessions.openYielding(role, database, lockTimeout);
    }
}
