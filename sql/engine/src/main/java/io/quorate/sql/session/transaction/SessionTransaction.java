package io.quorate.sql.session.transaction;

import io.quorate.common.memory.MemoryAccount;
import io.quorate.sql.api.Client;
import io.quorate.sql.changelog.CapturedChanges;
import io.quorate.sql.changelog.ChangeLog;
import io.quorate.sql.ddl.schema.SchemaManager;
import io.quorate.sql.ddl.schema.SchemaPublisher;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.ddl.schema.TemporaryObjects;
import io.quorate.sql.exec.constraint.DeferredChecks;
import io.quorate.sql.internal.login.InternalClient;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.notify.SessionChannels;
import io.quorate.sql.session.setting.Settings;
import io.quorate.txn.internal.TransactionManager;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// The parts of a session's transaction, from which a caller takes those that it needs. Each of the first six uses only the
/// earlier ones among them. The others hold state that lives as long as a transaction.
public record SessionTransaction(
        ActiveTransaction active,
        TransactionBlock block,
        VisibleSchema visibleSchema,
        TransactionStarter starter,
        Savepoints savepoints,
        TransactionCompletion completion,
        UndoLog undo,
        SchemaGuard guard,
        AnalysisLocks analysis,
        SchemaPublisher publisher,
        TemporaryObjects temporary,
        DeferredChecks deferred,
        SessionLocks locks,
        SessionChannels channels,
        CapturedChanges captured,
        SessionClock clock,
        WriterId writerId,
        Settlement settlement) {
    /// @param running pays for deferred checks
    /// @param state pays for savepoints and uncommitted schema changes
    public static SessionTransaction create(
            TransactionManager manager,
            SchemaManager schemas,
            Settings settings,
            StandbyGuard standby,
            TemporaryObjects temporary,
            Client client,
            SessionChannels channels,
            ChangeLog changeLog,
            SessionLocks locks,
            MemoryAccount running,
            MemoryAccount state) {
        SessionClock clock = new SessionClock(schemas.env().clock());
        UndoLog undo = new UndoLog();
        List<TransactionListener> listeners = new ArrayList<>(1);
        ActiveTransaction active = new ActiveTransaction(settings, standby);
        TransactionBlock block = new TransactionBlock(active, locks, clock);
        Settlement settlement =
                new Settlement(
                        active,
                        block,
                        manager.faults(),
                        schemas.env().metrics().counter("quorate_sql_settle_waits_total"),
                        client instanceof InternalClient);
        DeferredChecks deferred = new DeferredChecks(running);
        CapturedChanges captured =
                new CapturedChanges(
                        changeLog,
                        temporary.database(),
                        active::require,
                        running.open("the change log"));
        SchemaPublisher publisher =
                new SchemaPublisher(
                        schemas, locks, () -> settings.forStatements().lockTimeoutMillis());
        SchemaGuard guard = new SchemaGuard(schemas, locks, temporary, publisher, active);
        VisibleSchema visibleSchema = new VisibleSchema(active, guard, schemas, temporary);
        TransactionStarter starter =
                new TransactionStarter(
                        active,
                        block,
                        visibleSchema,
                        guard,
                        manager,
                        schemas,
                        publisher,
                        settings,
                        temporary,
                        locks,
                        settlement,
                        state.open("a schema change"),
                        InternalClient.needsMajority(client));
        Savepoints savepoints = new Savepoints(active, block, undo, settings, listeners, state);
        TransactionCompletion completion =
                new TransactionCompletion(
                        active,
                        block,
                        savepoints,
                        guard,
                        settings,
                        temporary,
                        deferred,
                        captured,
                        channels,
                        locks,
                        client,
                        settlement,
                        listeners);
        SessionTransaction parts =
                new SessionTransaction(
                        active,
                        block,
                        visibleSchema,
                        starter,
                        savepoints,
                        completion,
                        undo,
                        guard,
                        new AnalysisLocks(active, block, visibleSchema, starter, guard, locks),
                        publisher,
                        temporary,
                        deferred,
                        locks,
                        channels,
                        captured,
                        clock,
                        new WriterId(active, locks.id()),
                        settlement);
        parts.registerUndo(settings);
        return parts;
    }

    private void registerUndo(Settings settings) {
        Set<UndoLog.Scope> always = EnumSet.allOf(UndoLog.Scope.class);
        Set<UndoLog.Scope> unlocking = Set.of(UndoLog.Scope.SAVEPOINT, UndoLog.Scope.MOVE);
        undo.register(
                Set.of(UndoLog.Scope.SAVEPOINT, UndoLog.Scope.SCHEMA_RETRY),
                () -> starter.open().savepoint(),
                mark -> active.require().rollbackTo(mark));
        undo.register(Set.of(UndoLog.Scope.MOVE), active::rollbackPoint, Runnable::run);
        undo.register(Set.of(UndoLog.Scope.ROW_RETRY), active::restartPoint, Runnable::run);
        undo.register(always, deferred::mark, deferred::rollbackTo);
        undo.register(
                always,
                temporary::mark,
                temporary::rollbackTo,
                (mark, earlier) -> mark == earlier ? 0 : temporary.markBytes());
        undo.register(always, settings::mark, settings::rollbackTo, Settings.Mark::bytesBeyond);
        undo.register(always, channels::mark, channels::rollbackTo);
        undo.register(
                always, captured::mark, captured::rollbackTo, CapturedChanges.Mark::bytesBeyond);
        undo.register(
                // A function that the statement called may have changed the schema.
                Set.of(UndoLog.Scope.SAVEPOINT, UndoLog.Scope.ROW_RETRY),
                () -> {
                    SchemaTransaction changes = active.changes();
                    return changes == null ? SchemaTransaction.Mark.NONE : changes.mark();
                },
                mark -> {
                    SchemaTransaction changes = active.changes();
                    if (changes != null) {
                        changes.rollbackTo(mark);
                    }
                });
        undo.register(unlocking, guard::markWritten, guard::restoreWritten);
        undo.register(unlocking, locks::mark, locks::rollbackTo);
        undo.register(unlocking, guard.readLocks()::mark, guard.readLocks()::rollbackTo);
        undo.register(
                Set.of(UndoLog.Scope.ROW_RETRY, UndoLog.Scope.SCHEMA_RETRY),
                locks::statementMark,
                locks::restartStatement);
    }
}
