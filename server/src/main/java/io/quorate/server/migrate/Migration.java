package io.quorate.server.migrate;

import io.quorate.common.env.Tasks;
import io.quorate.common.error.ErrorCode;
import io.quorate.server.migrate.Findings.Kind;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.Consumer;

/// The three steps of `quorate migrate`. A step that loses a node or the source begins again by itself.
public final class Migration {
    private static final int ATTEMPTS_MAX = 60;
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(2);
    private static final String SCHEMA_ADVICE =
            "Make the same change in the target, and pass --accept-schema-change.";

    /// The advisory lock that keeps two commands apart: "quorate" in ASCII.
    private static final long LOCK_KEY = 0x71756f72617465L;

    private final Tasks tasks;
    private final Source source;
    private final Target target;
    private final Consent consent;
    private final Consumer<String> out;

    @FunctionalInterface
    private interface Step {
        /// @param cluster is connected to the database of the target's URL
        void run(SqlClient from, SqlClient cluster)
                throws SQLException, IOException, InterruptedException;
    }

    /// @param out takes the lines of the report
    public Migration(
            Tasks tasks, Source source, Target target, Consent consent, Consumer<String> out) {
        this.tasks = tasks;
        this.source = source;
        this.target = target;
        this.consent = consent;
        this.out = line -> out.accept(line.replaceAll("\\p{Cc}", "?"));
    }

    /// Reports the findings, and tells whether [#start] can run. It changes neither side.
    public boolean check() throws SQLException, IOException, InterruptedException {
        Findings findings = new Findings();
        try (SqlClient from = source.connect()) {
            try (SqlClient cluster = target.connect()) {
                checkTarget(from, cluster, findings);
                SharedRoles.check(from, cluster, findings);
            } catch (SQLException failure) {
                findings.add(
                        SqlClient.isTransient(failure.getSQLState()) ? Kind.NOTE : Kind.BLOCKER,
                        "the target was not checked",
                        SqlClient.messageOf(failure));
            }
            checkSource(from, findings);
        }
        findings.print(out);
        return findings.allowMigration(consent);
    }

    /// Checks, copies the roles and the schema, subscribes, and waits until the target has caught up.
    public void start() throws SQLException, IOException, InterruptedException {
        repeatAfterOutages((from, cluster) -> {
            Findings findings = new Findings();
            checkTarget(from, cluster, findings);
            requireAllowed(findings);
            MigrationState found = MigrationState.read(cluster, target.database());
            MigrationState state = found == null ? createDatabase(from, cluster, findings) : found;
            try (SqlClient to = target.connect(target.database())) {
                lock(to);
                Replication replication = new Replication(tasks, state, from, to, out);

                if (!replication.exists()) {
                    requireSameSchema(
                            state, source.schema(), "Abandon the migration, and start again.");
                    replication.create(source.connectionString(true));
                }
                replication.catchUp();
                out.accept("Collecting statistics");
                to.execute("ANALYZE");
            }
            out.accept(
                    "Subscription %s keeps %s current. Stop the application, then run `quorate migrate finish`."
                            .formatted(state.name(), target.database()));
        });
    }

    /// Completes and verifies the copy, then ends the subscription. A failure leaves the subscription running.
    public void finish(boolean acceptsSchemaChange)
            throws SQLException, IOException, InterruptedException {
        repeatAfterOutages((from, cluster) -> {
            MigrationState state = MigrationState.read(cluster, target.database());
            if (state == null) {
                throw notStarted();
            }
            try (SqlClient to = target.connect(target.database());
                    SqlClient holder = source.connect()) {
                lock(to);
                Replication replication = new Replication(tasks, state, from, to, out);
                Cutover cutover =
                        new Cutover(
                                tasks,
                                from,
                                new SourceLock(holder),
                                to,
                                consent.skipsRefused(),
                                out);
                if (replication.isFinished()) {
                    requireSameSource(from, to, cutover);
                    if (!acceptsSchemaChange) {
                        requireSameSchema(state, source.schema(), SCHEMA_ADVICE);
                    }
                    out.accept(
                            "The source's data is unchanged since an earlier run found the tables equal. Later changes in the target are kept.");
                } else if (!replication.exists()) {
                    throw notStarted();
                } else {
                    // An interrupted run has released its locks, so its result no longer holds.
                    new MigrationState(state.name(), state.schemaDigest(), false)
                            .write(to, target.database());
                    Dump schema = source.schema();
                    if (!acceptsSchemaChange) {
                        requireSameSchema(state, schema, SCHEMA_ADVICE);
                    }
                    String dataDigest = cutover.run(replication, schema);
                    if (!source.schema().digest().equals(schema.digest())) {
                        throw new IllegalStateException(
                                "the source's schema changed during the comparison");
                    }
                    to.execute("BEGIN");
                    addUnvalidatedChecks(schema, to);
                    state.verified(schema).write(to, target.database());
                    new SourceFingerprint(SourceFingerprint.identityOf(from), dataDigest)
                            .write(to, target.database());
                    cutover.requireUnwritten();
                    to.execute("COMMIT");
                }
                replication.drop();
                warnOfClients(from, state);
            }
            out.accept("Finished. Connect the application to " + target.database() + ".");
        });
    }

    /// Fails unless the source is the one that an earlier `finish` compared, with the same data.
    private void requireSameSource(SqlClient from, SqlClient to, Cutover cutover)
            throws SQLException {
        SourceFingerprint compared = SourceFingerprint.read(to);
        if (compared == null) {
            throw finishedBefore("it left no record by which to check the source");
        }
        if (!compared.identity().equals(SourceFingerprint.identityOf(from))) {
            throw finishedBefore("its source was another server or database");
        }
        if (!compared.dataDigest().equals(cutover.digestSource())) {
            throw finishedBefore("the source has been written since");
        }
    }

    private IllegalStateException finishedBefore(String problem) {
        return new IllegalStateException(
                "a migration into %s has finished before, and %s\nNothing was copied. To move the source as it is now, drop that database or choose another name with --as, and run `quorate migrate start`."
                        .formatted(target.database(), problem));
    }

    /// Runs under the source's locks, so it also lists a writer that has come since the last check.
    private void warnOfClients(SqlClient from, MigrationState state) throws SQLException {
        from.column(
                        """
                        SELECT DISTINCT usename FROM pg_stat_activity WHERE datname = current_database() AND usename IS NOT NULL
                            AND application_name NOT IN (?, ?, 'pg_dump') AND backend_type IS DISTINCT FROM 'walsender'
                        """,
                        SqlClient.APPLICATION,
                        state.name())
                .forEach(user ->
                        out.accept(
                                "WARNING: "
                                        + user
                                        + " is still connected to the source. Later writes there are not moved."));
    }

    private void addUnvalidatedChecks(Dump schema, SqlClient to) throws SQLException {
        for (String statement : schema.afterRows()) {
            to.execute("SAVEPOINT attempt");
            try {
                to.execute(statement + "; RELEASE attempt");
            } catch (SQLException failure) {
                // The user may have repeated a schema change of the source.
                boolean exists =
                        ErrorCode.DUPLICATE_OBJECT.sqlState().equals(failure.getSQLState());
                if (!(exists || consent.skipsRefused())
                        || SqlClient.isTransient(failure.getSQLState())) {
                    throw failure;
                }
                to.execute("ROLLBACK TO attempt; RELEASE attempt");
                out.accept(
                        "Skipped " + Dump.summary(statement) + ": " + SqlClient.messageOf(failure));
            }
        }
    }

    private void checkTarget(SqlClient from, SqlClient cluster, Findings findings)
            throws SQLException {
        if (!cluster.hasRelation("quorate_internal.subscriptions")) {
            findings.add(
                    Kind.BLOCKER,
                    "the target must be a Quorate with subscriptions",
                    cluster.value("SELECT version()"));
        }
        cluster.column("SELECT rolname FROM pg_roles WHERE rolname = current_user AND NOT rolsuper")
                .forEach(user ->
                        findings.add(Kind.BLOCKER, "the target's user must be a superuser", user));
        if (cluster.exists("SELECT 1 FROM pg_database WHERE datname = ?", target.database())
                && !isResumable(from, cluster)) {
            findings.add(
                    Kind.BLOCKER,
                    "the database exists in the target; drop it, or choose another name with --as",
                    target.database());
        }
    }

    /// Whether the target database belongs to an unfinished migration that this source can continue.
    private boolean isResumable(SqlClient from, SqlClient cluster) throws SQLException {
        MigrationState state = MigrationState.read(cluster, target.database());
        if (state == null) {
            return false;
        }
        try (SqlClient to = target.connect(target.database())) {
            Replication replication = new Replication(tasks, state, from, to, out);
            return !replication.isFinished()
                    && (!replication.exists() || replication.isPublished());
        }
    }

    private void checkSource(SqlClient from, Findings findings)
            throws SQLException, InterruptedException {
        out.accept("Checking the source's settings and tables");
        SourceChecks.run(from, findings);
        out.accept("Loading its roles, its schema and some rows into a scratch node");
        try {
            new TrialRun(source, findings).run(roles(from), source.schema(), out);
        } catch (IOException failure) {
            String.valueOf(failure.getMessage())
                    .lines()
                    .forEach(
                            line -> findings.add(Kind.BLOCKER, "the schema was not checked", line));
        }
    }

    private Dump roles(SqlClient from) throws SQLException, IOException, InterruptedException {
        return source.roles(from.exists(SourceChecks.READS_PASSWORDS));
    }

    private MigrationState createDatabase(SqlClient from, SqlClient cluster, Findings findings)
            throws SQLException, IOException, InterruptedException {

        checkSource(from, findings);
        SharedRoles.check(from, cluster, findings);
        requireAllowed(findings);

        out.accept("Copying the roles and the schema");
        String staging = cluster.value("SELECT 'quorate_migrate_' || md5(?)", target.database());
        cluster.execute("DROP DATABASE IF EXISTS " + staging + " WITH (FORCE)");
        Dump schema = source.schema();
        SchemaCopy copy = new SchemaCopy(target, findings, out);
        copy.roles(roles(from), () -> findings.allowMigration(consent));
        requireAllowed(findings);
        copy.database(schema, staging);
        requireAllowed(findings);
        findings.print(out);

        MigrationState state = MigrationState.of(schema);
        state.write(cluster, staging);
        cluster.execute(
                "ALTER DATABASE "
                        + staging
                        + " RENAME TO "
                        + SqlClient.identifier(target.database()));
        return state;
    }

    private void requireAllowed(Findings findings) {
        if (!findings.allowMigration(consent)) {
            findings.print(out);
            throw new IllegalStateException(
                    findings.count(Kind.BLOCKER) > 0
                            ? "the migration has not started; remove the blockers"
                            : findings.count(Kind.ACCESS) > 0 && !consent.acceptsWiderAccess()
                                    ? "the migration has not started; resolve the ACCESS findings, or pass --accept-wider-access"
                                    : "the migration has not started; change the refused objects, or leave them behind with --skip-refused");
        }
    }

    private static void requireSameSchema(MigrationState state, Dump schema, String advice) {
        if (!schema.digest().equals(state.schemaDigest())) {
            throw new IllegalStateException(
                    "the source's schema has changed since it was copied\n" + advice);
        }
    }

    /// The lock lasts as long as the session, so it also covers a statement that outlives a killed command.
    private static void lock(SqlClient side) throws SQLException {
        if (!side.exists("SELECT 1 WHERE pg_try_advisory_lock(?)", LOCK_KEY)) {
            throw new SQLException("another `quorate migrate` is using the database", "55006");
        }
    }

    private IllegalStateException notStarted() {
        return new IllegalStateException(
                "no migration into "
                        + target.database()
                        + " is running; run `quorate migrate start` first");
    }

    /// A failure of the first connections is not repeated, since the address is probably wrong.
    private void repeatAfterOutages(Step step)
            throws SQLException, IOException, InterruptedException {
        boolean hasConnected = false;
        for (int attempt = 1; ; attempt++) {
            try (SqlClient from = source.connect();
                    SqlClient cluster = target.connect()) {
                hasConnected = true;
                lock(from);
                step.run(from, cluster);
                return;
            } catch (SQLException failure) {
                if (!hasConnected
                        || attempt == ATTEMPTS_MAX
                        || !SqlClient.isTransient(failure.getSQLState())) {
                    throw failure;
                }
                out.accept("Trying again: " + SqlClient.messageOf(failure));
                tasks.sleepNanos(RETRY_PAUSE.toNanos());
            }
        }
    }
}
