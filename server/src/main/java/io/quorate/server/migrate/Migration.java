package io.quorate.server.migrate;

import io.quorate.common.env.Tasks;
import io.quorate.server.migrate.side.DatabaseSetting;
import io.quorate.server.migrate.side.Dump;
import io.quorate.server.migrate.side.ReaderWatch;
import io.quorate.server.migrate.side.Source;
import io.quorate.server.migrate.side.SourceTable;
import io.quorate.server.migrate.side.SqlClient;
import io.quorate.server.migrate.side.Target;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The steps of `quorate migrate` and `quorate standby`. A step that loses a node or the source begins again by itself.
public final class Migration {
    private static final int ATTEMPTS_MAX = 60;
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(2);

    /// The advisory lock that keeps two commands apart: "quorate" in ASCII.
    private static final long LOCK_KEY = 0x71756f72617465L;

    private final Tasks tasks;
    private final Source source;
    private final Target target;
    private final Consent consent;
    private final Consumer<String> out;
    private final Preparation preparation;

    @FunctionalInterface
    private interface Step {
        void run(Move move) throws SQLException, IOException, InterruptedException;
    }

    /// @param out takes the lines of the report
    public Migration(
            Tasks tasks, Source source, Target target, Consent consent, Consumer<String> out) {
        this.tasks = tasks;
        this.source = source;
        this.target = target;
        this.consent = consent;
        this.out = printable(out);
        preparation = new Preparation(tasks, source, target, consent, this.out);
    }

    /// Reports the findings, and tells whether [#start] can run. It changes neither side.
    ///
    /// @param reverse the connection string of a reverse stream to try
    public boolean check(@Nullable String reverse) throws SQLException, InterruptedException {
        reportExclusions();
        return preparation.check(reverse);
    }

    /// Checks, copies the roles and the schema, subscribes, and waits until the target has caught up. A repetition subscribes to
    /// tables that both sides have gained.
    public void start() throws SQLException, IOException, InterruptedException {
        repeatAfterOutages(
                true,
                move -> {
                    subscribe(move);
                    copy(move);
                    out.accept(
                            "Subscription %s keeps %s current. Run `quorate migrate verify`, stop the application, then run `quorate migrate finish`."
                                    .formatted(move.state().name(), target.database()));
                });
    }

    /// Like [#start], for a [Standby].
    public void createStandby() throws SQLException, IOException, InterruptedException {
        repeatAfterOutages(
                true,
                move -> {
                    Standby.addIdentities(move);
                    subscribe(move);
                    LastStatements last = Standby.record(move);
                    copy(move);
                    Sequences.copyUnfollowed(move);
                    last.refreshViews(move.to(), out);
                    out.accept(
                            "Subscription %s keeps the standby %s current."
                                    .formatted(move.state().name(), target.database()));
                });
    }

    /// Compares both sides while the application runs, and fails if they differ.
    ///
    /// @param recopied the names of the tables to copy again first
    /// @param readsAll whether to discard the results of earlier comparisons
    /// @param reverse the connection string of a reverse stream to try
    public void verify(Set<String> recopied, boolean readsAll, @Nullable String reverse)
            throws SQLException, IOException, InterruptedException {
        repeatAfterOutages(
                false,
                move -> {
                    Replication replication = running(move);
                    DatabaseSetting.STRICT.write(move.to(), target.database(), "on");
                    Dump schema = Definitions.strict(move).requireEqual();
                    if (reverse != null) {
                        new ReverseStream(move).rehearse(reverse);
                    }
                    if (readsAll) {
                        move.tracker().drop();
                    }
                    replication.follow(recopied);
                    replication.catchUp();
                    Sequences.copyUnfollowed(move);
                    LargeObjectCopy.whileWritten(move.forward());

                    RowComparison rows = new RowComparison(move.forward());
                    rows.whileWritten(move);
                    if (move.isStandby()) {
                        // No last step is near, and the slot would hold back garbage collection.
                        move.tracker().drop();
                    }
                    rows.requireEqual();
                    LastStatements.of(schema, move.forward())
                            .statements()
                            .forEach(statement ->
                                    out.accept("The last step runs " + Dump.summary(statement)));
                    out.accept("No differences in what was compared.");
                });
    }

    /// Completes and compares the copy, makes the source refuse writes, and ends the subscription. A failure leaves the subscription
    /// running and the source writable.
    ///
    /// @param acceptsSchemaChange whether the source's schema has changed, and the target was changed likewise
    /// @param reverse the connection string by which the source is to follow the target afterwards
    public void finish(boolean acceptsSchemaChange, Set<String> recopied, @Nullable String reverse)
            throws SQLException, IOException, InterruptedException {
        finish(acceptsSchemaChange, recopied, reverse, false);
        out.accept("Finished. Connect the application to " + target.database() + ".");
    }

    /// Like [#finish], but the source goes on accepting writes, and keeps its sessions.
    public void finishTrial(boolean acceptsSchemaChange, Set<String> recopied)
            throws SQLException, IOException, InterruptedException {
        finish(acceptsSchemaChange, recopied, null, true);
        out.accept(
                "Finished the trial. %s is a writable copy, and no longer follows the source."
                        .formatted(target.database()));
    }

    private void finish(
            boolean acceptsSchemaChange,
            Set<String> recopied,
            @Nullable String reverse,
            boolean isTrial)
            throws SQLException, IOException, InterruptedException {
        repeatAfterOutages(
                false,
                move -> {
                    Cutover cutover = new Cutover(move, recopied, isTrial);
                    if (move.isFinished()) {
                        cutover.repeatFinish(reverse != null, acceptsSchemaChange);
                    } else {
                        move.sourceFence().withdraw();
                        running(move);
                        cutover.finish(reverse, acceptsSchemaChange);
                    }
                });
    }

    /// Goes back to a source that follows the target.
    public void revert(Set<String> recopied)
            throws SQLException, IOException, InterruptedException {
        repeatAfterOutages(
                false,
                move -> {
                    new Cutover(move, recopied, false).revert();
                    out.accept("Reverted. Connect the application to PostgreSQL.");
                });
    }

    /// Drops the streams in both directions, and leaves the data as it is. It withdraws the fence of a
    /// `finish` or `revert` that was interrupted.
    public void detach() throws SQLException, IOException, InterruptedException {
        repeatAfterOutages(
                false,
                move -> {
                    if (!move.isFinished()) {
                        move.sourceFence().withdraw();
                    } else if (move.sourceFence().isOwn()) {
                        move.targetFence().withdraw();
                    }
                    move.dropReplication();
                    new ReverseStream(move).drop();
                    move.tracker().drop();
                    target.clearStaging(move.to());
                    if (move.isStandby()) {
                        DatabaseSetting.STANDBY.reset(move.to(), target.database());
                    }
                    out.accept("Detached. Neither side follows the other.");
                });
    }

    private void reportExclusions() {
        List<String> names = source.exclusions().names();
        if (!names.isEmpty()) {
            out.accept("Left out of the move: " + String.join(", ", names));
        }
    }

    private void subscribe(Move move) throws SQLException {
        if (move.replication().exists()) {
            running(move).follow(Set.of());
            return;
        }
        List<SourceTable> tables = SourceTable.shared(move.from(), move.to());
        for (SourceTable table : tables) {
            if (table.hasRowsIn(move.to())) {
                throw new IllegalStateException(
                        table.name()
                                + " has rows in the target; drop that database to start again");
            }
        }
        move.replication().create(source.address().withPasswords(), tables, "copy_data");
    }

    private void copy(Move move) throws SQLException {
        move.replication().catchUp();
        LargeObjectCopy.whileWritten(move.forward());
        out.accept("Collecting statistics");
        move.to().execute("ANALYZE");
    }

    /// Requires a subscription to this source, and gives it this command's connection string.
    private Replication running(Move move) throws SQLException {
        Replication replication = move.replication();
        if (move.isFinished() || !replication.exists()) {
            throw notStarted();
        }
        requireNoneExcluded(move);
        replication.renew(source.address().withPasswords());
        return replication;
    }

    /// Fails if the exclusions name what `start` has moved. The target would keep such a table or
    /// sequence, but nothing would complete or compare it.
    private static void requireNoneExcluded(Move move) throws SQLException {
        List<String> moved = new ArrayList<>(move.replication().excludedTables());
        moved.addAll(SchemaComparison.excludedSequences(move));
        if (!moved.isEmpty()) {
            throw new IllegalArgumentException(
                    "the move already includes "
                            + String.join(", ", moved)
                            + "; pass the --exclude options that `start` had, or detach, drop the database and start again");
        }
    }

    private MigrationState existing(SqlClient cluster) throws SQLException {
        MigrationState state = MigrationState.read(cluster, target.database());
        if (state == null) {
            throw notStarted();
        }
        return state;
    }

    /// Replaces the control characters that names and keys may have.
    static Consumer<String> printable(Consumer<String> out) {
        return line -> out.accept(line.replaceAll("\\p{Cc}", "?"));
    }

    /// The lock lasts as long as the session, so it also covers a statement that outlives a killed command.
    static void lock(SqlClient side) throws SQLException {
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
    ///
    /// @param creates whether to create the database if it is missing
    private void repeatAfterOutages(boolean creates, Step step)
            throws SQLException, IOException, InterruptedException {
        reportExclusions();
        boolean hasConnected = false;
        for (int attempt = 1; ; attempt++) {
            try (SqlClient from = source.connect();
                    SqlClient cluster = target.connect();
                    ReaderWatch watch = ReaderWatch.start(tasks, source, out)) {
                hasConnected = true;
                lock(from);
                if (creates) {
                    preparation.database(from, cluster);
                } else {
                    existing(cluster);
                }
                try (SqlClient to = target.connect(target.database())) {
                    lock(to);
                    MigrationState state = existing(to);
                    watch.include(state.name());
                    step.run(new Move(tasks, source, target, from, to, state, consent, out));
                }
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
