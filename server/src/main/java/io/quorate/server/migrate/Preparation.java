package io.quorate.server.migrate;

import io.quorate.common.env.Tasks;
import io.quorate.server.migrate.Findings.Kind;
import io.quorate.server.migrate.consent.ConsentLedger;
import io.quorate.server.migrate.consent.Difference;
import io.quorate.server.migrate.side.Baseline;
import io.quorate.server.migrate.side.DatabaseSetting;
import io.quorate.server.migrate.side.Dump;
import io.quorate.server.migrate.side.ReaderWatch;
import io.quorate.server.migrate.side.Source;
import io.quorate.server.migrate.side.SqlClient;
import io.quorate.server.migrate.side.SubscriberConnection;
import io.quorate.server.migrate.side.Target;
import java.io.IOException;
import java.sql.SQLException;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Checks both sides, and creates the roles and the empty database.
record Preparation(
        Tasks tasks, Source source, Target target, Consent consent, Consumer<String> out) {

    /// Reports the findings, and tells whether [#database] can run. It changes neither side.
    ///
    /// @param reverse the connection string of a reverse stream to try
    boolean check(@Nullable String reverse) throws SQLException, InterruptedException {
        Findings findings = new Findings();
        try (SqlClient from = source.connect();
                ReaderWatch _ = ReaderWatch.start(tasks, source, out)) {
            try (SqlClient cluster = target.connect()) {
                checkTarget(from, cluster, findings);
                SharedRoles.check(from, cluster, findings);
                if (cluster.isQuorate()) {
                    checkNodes(findings);
                    if (reverse != null) {
                        checkReverse(from, cluster, reverse, findings);
                    }
                }
            } catch (SQLException failure) {
                findings.add(
                        reverse == null && SqlClient.isTransient(failure.getSQLState())
                                ? Kind.NOTE
                                : Kind.BLOCKER,
                        "the target was not checked",
                        SqlClient.messageOf(failure));
            }
            checkSource(from, findings);
        }
        findings.print(out);
        return findings.allowMigration(consent);
    }

    /// Creates the database, unless an earlier run has.
    void database(SqlClient from, SqlClient cluster)
            throws SQLException, IOException, InterruptedException {
        Findings findings = new Findings();
        checkTarget(from, cluster, findings);
        requireAllowed(findings);
        if (MigrationState.read(cluster, target.database()) == null) {
            createDatabase(from, cluster, findings);
        }
    }

    private void checkTarget(SqlClient from, SqlClient cluster, Findings findings)
            throws SQLException {
        if (!cluster.isQuorate()) {
            findings.add(
                    Kind.BLOCKER,
                    "the target must be a Quorate with subscriptions",
                    cluster.value("SELECT version()"));
        }
        cluster.column("SELECT rolname FROM pg_roles WHERE rolname = current_user AND NOT rolsuper")
                .forEach(user ->
                        findings.add(Kind.BLOCKER, "the target's user must be a superuser", user));
        ExtensionRows.missingOptions(from, cluster)
                .forEach(option -> findings.add(Kind.BLOCKER, ExtensionRows.PROBLEM, option));
        if (cluster.exists("SELECT 1 FROM pg_database WHERE datname = ?", target.database())
                && !isResumable(from, cluster)) {
            findings.add(
                    Kind.BLOCKER,
                    "the database exists in the target; drop it, or choose another name with --as",
                    target.database());
        }
    }

    /// Lets each node connect to the source, since any of them may run the subscription.
    private void checkNodes(Findings findings) throws SQLException {
        SubscriberConnection connection =
                new SubscriberConnection(source.address().withPasswords());
        for (Map.Entry<String, Target> node : target.nodes().entrySet()) {
            try (SqlClient client = node.getValue().connect()) {
                SQLException failure = connection.tryFrom(client);
                if (failure != null) {
                    findings.add(
                            Kind.BLOCKER,
                            "a node cannot connect to the source; each must reach the address in --source, and have its files at the same paths",
                            node.getKey() + ": " + SqlClient.messageOf(failure));
                }
            } catch (SQLException failure) {
                if (!SqlClient.isTransient(failure.getSQLState())) {
                    throw failure;
                }
                findings.add(
                        Kind.NOTE,
                        "the node's connection to the source was not tried",
                        node.getKey() + ": " + SqlClient.messageOf(failure));
            }
        }
    }

    /// Until the new database exists, the source connects to the database of the target's URL.
    private void checkReverse(SqlClient from, SqlClient cluster, String reverse, Findings findings)
            throws SQLException {
        SubscriberConnection connection = new SubscriberConnection(reverse);
        if (MigrationState.read(cluster, target.database()) == null) {
            connection = connection.toDatabase(cluster.value("SELECT current_database()"));
        }
        ReverseStream.obstacles(from, from, connection, consent)
                .forEach(obstacle -> findings.add(Kind.BLOCKER, "--reverse would fail", obstacle));
    }

    /// Whether the target database belongs to an unfinished migration that this source can continue.
    private boolean isResumable(SqlClient from, SqlClient cluster) throws SQLException {
        MigrationState state = MigrationState.read(cluster, target.database());
        if (state == null) {
            return false;
        }
        try (SqlClient to = target.connect(target.database())) {
            Move move = new Move(tasks, source, target, from, to, state, consent, out);
            Replication replication = move.replication();
            return !move.isFinished() && (!replication.exists() || replication.isPublished());
        }
    }

    private void checkSource(SqlClient from, Findings findings)
            throws SQLException, InterruptedException {
        out.accept("Checking the source's settings and tables");
        SourceChecks.run(from, findings);
        for (String obstacle : Fence.obstacles(from)) {
            findings.add(
                    Kind.NOTE,
                    "the last step will fail unless it is a --trial, because it cannot make the source refuse writes",
                    obstacle);
        }
        out.accept("Loading its roles, its schema and some rows into a scratch node");
        try {
            new TrialRun(tasks, source, consent, findings)
                    .run(source.roles(from), source.schema(), out);
        } catch (IOException failure) {
            String.valueOf(failure.getMessage())
                    .lines()
                    .forEach(
                            line -> findings.add(Kind.BLOCKER, "the schema was not checked", line));
        }
    }

    private void createDatabase(SqlClient from, SqlClient cluster, Findings findings)
            throws SQLException, IOException, InterruptedException {
        checkNodes(findings);
        checkSource(from, findings);
        SharedRoles.check(from, cluster, findings);
        requireAllowed(findings);

        out.accept("Copying the roles and the schema");
        String staging = target.clearStaging(cluster);
        Dump schema = source.schema();
        Baseline before = RoleComparison.baselineOf(from);
        Dump roles = source.roles(from);
        Baseline copied = before.merge(RoleComparison.baselineOf(from));

        // An interrupted attempt may have copied roles that the source has changed since.
        String home = cluster.value("SELECT current_database()");
        DatabaseSetting pending = DatabaseSetting.pendingRoles(staging);
        Baseline earlier = Baseline.read(pending, cluster, home);
        copied = earlier == null ? copied : copied.merge(earlier);
        copied.write(pending, cluster, home);

        SchemaCopy copy = new SchemaCopy(target, findings, out);
        copy.roles(roles, () -> findings.allowMigration(consent));
        requireAllowed(findings);
        copy.database(schema, staging, source);
        ServerSettings settings = new ServerSettings(source, from);
        settings.store(cluster, staging, findings);
        Fence.omitFromCopy(from, cluster, staging);
        requireAllowed(findings);
        new RoleComparison(from, cluster).record(copied, cluster, staging, findings);
        SchemaComparison.record(
                schema,
                source.schemaOf(target.address(staging)),
                Sequences.names(from),
                settings,
                findings,
                cluster,
                staging,
                target.database());
        ConsentLedger ledger = consent.ledger(cluster, staging);
        findings.refusals()
                .forEach(refusal ->
                        ledger.noteLeftBehind(refusal.asDifference(Difference.Kind.UNFOLLOWED)));
        ledger.write(cluster, staging);
        findings.print(out);

        MigrationState.of(schema).write(cluster, staging);
        cluster.execute(
                "ALTER DATABASE "
                        + staging
                        + " RENAME TO "
                        + SqlClient.identifier(target.database()));
        pending.reset(cluster, home);
    }

    private void requireAllowed(Findings findings) {
        if (!findings.allowMigration(consent)) {
            findings.print(out);
            throw new IllegalStateException(
                    findings.count(Kind.BLOCKER) > 0
                            ? "the migration has not started; remove the blockers"
                            : findings.count(Kind.ACCESS) > 0 && !consent.acceptsWiderAccess()
                                    ? "the migration has not started; resolve the ACCESS findings, or pass --accept-wider-access"
                                    : "the migration has not started; change the refused objects, or leave them behind with --accept or --skip-refused");
        }
    }
}
