package io.quorate.server.migrate;

import io.quorate.common.error.ErrorCode;
import io.quorate.server.migrate.side.DatabaseSetting;
import io.quorate.server.migrate.side.Dump;
import io.quorate.server.migrate.side.SourceTable;
import io.quorate.server.migrate.side.SqlClient;
import io.quorate.sql.internal.replication.DriverOptions;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The last step in either direction, while the application is stopped: it locks the side that is left, copies what the stream does
/// not carry, and compares. A failure leaves a stream that works running.
///
/// The side that is left gets its [Fence] before the other side takes over. So a command that is killed
/// may leave both sides closed, but never both open. The next run first withdraws such a fence.
///
/// @param recopied the names of the tables to copy again if they differ
/// @param isTrial whether `finish` leaves the source without a fence
record Cutover(Move move, Set<String> recopied, boolean isTrial) {

    /// Ends the stream from the source. One transaction of the target disables it and records the result.
    ///
    /// @param reverse how the source reaches the target, if it is to follow that afterwards
    void finish(@Nullable String reverse, boolean acceptsSchemaChange)
            throws SQLException, IOException, InterruptedException {
        Direction sides = move.forward();
        Replication replication = move.replication();
        ReverseStream back = new ReverseStream(move);
        SqlClient to = move.to();
        String database = move.target().database();
        Fence fence = move.sourceFence();
        requireFenceable();
        if (reverse == null) {
            back.drop();
        } else {
            back.check(reverse);
        }
        try (SqlClient holder = move.source().connect();
                SourceLock lock = new SourceLock(sides, holder)) {
            Definitions definitions = Definitions.forFinish(move, acceptsSchemaChange);
            Dump schema = definitions.requireEqual();
            LastStatements last = LastStatements.of(schema, sides);
            Replication.requireKnown(recopied, SourceTable.all(sides.source()));
            replication.catchUp();
            lock.acquire();
            replication.catchUp(lock::requireHeld);
            Sequences.copy(sides);
            RowComparison rows = new RowComparison(sides);
            rows.resume(move.tracker());
            rows.whileLocked(lock, copiedUnlessAmong(replication.completeTables()));
            lock.requireUnwritten();
            rows.requireEqual();
            String largeObjects = LargeObjectCopy.whileLocked(lock, sides);
            last.refreshViews(to, move.out());
            List<String> identities = reverse == null ? List.of() : back.prepare(reverse);
            definitions.requireUnchanged(schema);
            SourceFingerprint fingerprint =
                    SourceFingerprint.take(sides, largeObjects, rows.sourceDigest());

            boolean isCommitSent = false;
            try {
                if (!isTrial) {
                    fence.raise(lock);
                }
                to.execute("BEGIN");
                last.completeSchema(to, move.consent()::leavesBehind, move.out());
                for (String statement : identities) {
                    to.execute(statement);
                }
                if (move.isStandby()) {
                    Standby.makeWritable(to, database);
                }
                move.state().verified(schema).write(to, database);
                fingerprint.write(to, database);
                DatabaseSetting.COPIED_SCHEMA.reset(to, database);
                replication.setEnabled(false);
                if (isTrial) {
                    lock.requireUnwritten();
                }
                isCommitSent = true;
                to.execute("COMMIT");
            } catch (SQLException | RuntimeException failure) {
                // If the outcome is unknown, the fence stays until the next attempt has read it.
                if (!isCommitSent
                        || (failure instanceof SQLException refusal
                                && SqlClient.isAboutStatement(refusal))) {
                    to.close();
                    fence.withdrawAfter(failure, lock);
                }
                throw failure;
            }
        }
        cleanUp();
    }

    /// Fails unless the source can get its fence, and can be reached behind it.
    private void requireFenceable() throws SQLException {
        if (isTrial) {
            return;
        }
        List<String> obstacles = new ArrayList<>(Fence.obstacles(move.from()));
        String wanted = move.source().address().options().get(DriverOptions.SESSION_ATTRIBUTES);
        if ("read-write".equals(wanted) || ("primary".equals(wanted) && move.from().isQuorate())) {
            obstacles.add(
                    "it would no longer match target_session_attrs=%s; leave that out of --source"
                            .formatted(wanted));
        }
        if (!obstacles.isEmpty()) {
            throw new IllegalStateException(
                    "the source cannot be made to refuse writes:\n"
                            + String.join("\n", obstacles)
                            + "\nRemove the cause and repeat this command, or pass --trial if the application stays with the source.");
        }
    }

    /// Completes a [#finish] that has committed, and fails unless its result still holds. It changes no data, but
    /// raises a fence that is missing, as after a trial.
    void repeatFinish(boolean reverses, boolean acceptsSchemaChange)
            throws SQLException, IOException, InterruptedException {
        SourceFingerprint compared = SourceFingerprint.read(move.to(), move.target().database());
        if (compared == null) {
            throw finishedBefore("it left no record by which to check the source");
        }
        if (!compared.identity().equals(SourceFingerprint.identityOf(move.from()))) {
            throw finishedBefore("its source was another server or database");
        }
        if (move.targetFence().exists()) {
            throw finishedBefore("was reverted or moved on, so that database refuses writes");
        }
        boolean needsFence = !isTrial && !move.sourceFence().holds();
        ReverseStream stream = new ReverseStream(move);
        if (stream.isUnconfirmed()) {
            if (needsFence) {
                throw new IllegalStateException(
                        "the migration has finished, but the source accepts writes\nRun `quorate migrate detach` and repeat this command without --reverse, or run `quorate migrate revert`.");
            }
            move.out()
                    .accept(
                            "An earlier run found the tables equal. They are not compared again, since the reverse stream may have written");
            stream.start();
            return;
        }
        Replication back = stream.replication();
        if (back.isEnabled()) {
            throw new IllegalStateException(
                    "the migration has finished, and the source follows "
                            + move.target().database()
                            + "\nEnd that with `quorate migrate detach`, or go back with `quorate migrate revert`.");
        }
        if (reverses && !back.exists()) {
            throw new IllegalStateException(
                    "the migration has finished without a reverse stream, and a new one would miss the changes since");
        }
        if (needsFence) {
            requireFenceable();
        }
        try (SqlClient holder = move.source().connect();
                SourceLock lock = new SourceLock(move.forward(), holder)) {
            requireSameData(compared, lock);
            if (!acceptsSchemaChange
                    && !move.source().schema().digest().equals(move.state().schemaDigest())) {
                throw finishedBefore("the source's schema has changed since");
            }
            if (!compared.roles().equals(SourceFingerprint.rolesOf(move.from()))) {
                Definitions.forFinish(move, acceptsSchemaChange).requireEqualRoles();
            }
            if (needsFence) {
                raiseOrWithdraw(move.sourceFence(), lock);
            }
        } finally {
            cleanUp();
        }
        move.out()
                .accept(
                        "The source's data is unchanged since an earlier run found the tables equal. Later changes in the target are kept.");
    }

    private static void raiseOrWithdraw(Fence fence, SourceLock lock) throws SQLException {
        try {
            fence.raise(lock);
        } catch (SQLException | RuntimeException failure) {
            fence.withdrawAfter(failure, lock);
            throw failure;
        }
    }

    /// Ends the reverse stream, so that the application can return to the source. It needs no working stream.
    ///
    /// The source's fence is lifted last. So no repetition compares or copies once the application can write there.
    void revert() throws SQLException, IOException, InterruptedException {
        ReverseStream back = new ReverseStream(move);
        if (move.isFinished() && wasFollowed(back.replication())) {
            move.targetFence().withdraw();
            move.sourceFence().requireLiftable();
            leaveTarget(back);
        } else if (!move.targetFence().isOwn() || !move.sourceFence().isOwn()) {
            throw new IllegalStateException(
                    "the source does not follow "
                            + move.target().database()
                            + "; that needs `quorate migrate finish --reverse`");
        }
        try {
            back.drop();
            move.sourceFence().lift();
        } catch (SQLException | RuntimeException failure) {
            move.out()
                    .accept(
                            "WARNING: both sides may refuse writes until this command has succeeded");
            throw failure;
        }
    }

    /// Gives the source all that the target has, and raises the target's fence.
    private void leaveTarget(ReverseStream back)
            throws SQLException, IOException, InterruptedException {
        Direction sides = move.backward();
        try (SqlClient holder = move.target().connect(move.target().database());
                SourceLock lock = new SourceLock(sides, holder)) {
            Definitions definitions = Definitions.strict(move);
            Dump schema = definitions.requireEqual();
            move.out()
                    .accept(
                            "In the lines on data, the source is Quorate and the target is PostgreSQL");
            Replication.requireKnown(recopied, SourceTable.all(sides.source()));
            returnRows(sides, back.replication(), lock);
            LargeObjectCopy.whileLocked(lock, sides);
            LastStatements.of(schema, sides).refreshViews(sides.target(), move.out());
            definitions.requireEqual();
            raiseOrWithdraw(move.targetFence(), lock);
        }
    }

    /// Whether this source has subscribed to the target. The publication outlasts a subscription that [#returnRows] or the user
    /// has dropped.
    private boolean wasFollowed(Replication back) throws SQLException {
        if (back.exists()) {
            return true;
        }
        SourceFingerprint compared = SourceFingerprint.read(move.to(), move.target().database());
        return back.isPublished()
                && compared != null
                && compared.identity().equals(SourceFingerprint.identityOf(move.from()));
    }

    /// Acquires the lock, and returns only if the rows and sequences of both sides are equal.
    ///
    /// The follower changes in one transaction, which keeps its other writers out. That also drops a stream that has not caught
    /// up, which could otherwise apply old changes to the new rows. So a failure leaves both the rows and the stream as they were.
    private void returnRows(Direction sides, Replication back, SourceLock lock)
            throws SQLException, InterruptedException {
        boolean works = back.tryCatchUp(() -> {});
        lock.acquire();
        boolean isCurrent = works && back.tryCatchUp(lock::requireHeld);
        Predicate<SourceTable> isCopied =
                copiedUnlessAmong(isCurrent ? back.completeTables() : back.publishedTables());
        SqlClient follower = sides.target();
        follower.beginLongTransaction();
        if (!isCurrent) {
            move.out().accept("WARNING: the reverse stream has stopped");
            back.unsubscribe();
        }
        keepWritersOut(follower);
        RowComparison rows = new RowComparison(sides);
        rows.whileLocked(lock, isCopied);
        lock.requireUnwritten();
        if (!isCurrent) {
            requireNothingMissed(rows.mayDiffer(isCopied));
        }
        rows.requireEqual();
        Sequences.copy(sides);
        follower.commitLongTransaction();
    }

    private static void keepWritersOut(SqlClient side) throws SQLException {
        List<String> tables =
                side.column(
                        SourceTable.RELATIONS
                                + "SELECT name FROM relation WHERE relkind = 'r' AND has_table_privilege(oid, 'UPDATE, DELETE, TRUNCATE')");
        if (tables.isEmpty()) {
            return;
        }
        try {
            side.execute(
                    "LOCK TABLE ONLY "
                            + String.join(", ONLY ", tables)
                            + " IN SHARE ROW EXCLUSIVE MODE");
        } catch (SQLException failure) {
            if (ErrorCode.LOCK_NOT_AVAILABLE.sqlState().equals(failure.getSQLState())) {
                throw new IllegalStateException(
                        "a writer or VACUUM holds a table in PostgreSQL, as pg_locks shows\nEnd it, and repeat this command.",
                        failure);
            }
            throw failure;
        }
    }

    /// A change that the stream has missed looks like a write of another client in PostgreSQL, so only the user can decide to copy.
    private static void requireNothingMissed(List<String> tables) {
        if (!tables.isEmpty()) {
            throw new IllegalStateException(
                    "these tables differ or are not compared, and no row was changed: "
                            + String.join(", ", tables)
                            + "\nTo copy them, which discards what others have written to them in PostgreSQL, add --recopy "
                            + String.join(" --recopy ", tables));
        }
    }

    /// Tells which tables are copied if they differ: those that are named, and those whose changes are not all streamed.
    private Predicate<SourceTable> copiedUnlessAmong(Set<String> streamed) {
        return table -> !streamed.contains(table.sqlName()) || recopied.contains(table.name());
    }

    /// The reverse stream starts last, or its changes would come back.
    private void cleanUp() throws SQLException {
        move.dropReplication();
        move.tracker().drop();
        move.target().clearStaging(move.to());
        new ReverseStream(move).start();
    }

    private void requireSameData(SourceFingerprint compared, SourceLock lock)
            throws SQLException, InterruptedException {
        lock.acquire();
        boolean hasSameRows =
                compared.rows().isEmpty()
                        ? equalsTargetAt(compared.targetTime(), lock)
                        : compared.rows().equals(RowComparison.digestOf(move.forward()));
        String digest =
                SourceFingerprint.digestOf(move.from(), LargeObjectCopy.checksum(lock.holder()));
        lock.requireUnwritten();
        if (!hasSameRows || !digest.equals(compared.digest())) {
            throw finishedBefore("the source has been written since");
        }
    }

    private boolean equalsTargetAt(String time, SourceLock lock)
            throws SQLException, InterruptedException {
        try (SqlClient past = move.target().connect(move.target().database())) {
            past.execute("BEGIN AS OF SYSTEM TIME " + SqlClient.literal(time));
            RowComparison rows =
                    new RowComparison(
                            new Direction(
                                    move.tasks(), move.from(), past, move.consent(), move.out()));
            rows.whileLocked(lock, _ -> false);
            return rows.isEqual();
        } catch (SQLException failure) {
            if (ErrorCode.SNAPSHOT_TOO_OLD.sqlState().equals(failure.getSQLState())) {
                throw finishedBefore(
                        "the rows of that time are no longer kept, so the source cannot be checked");
            }
            throw failure;
        }
    }

    private IllegalStateException finishedBefore(String problem) {
        return new IllegalStateException(
                "a migration into %s has finished before, and %s\nNothing was copied. To move the source as it is now, drop that database or choose another name with --as, and run `quorate migrate start`."
                        .formatted(move.target().database(), problem));
    }
}
