package io.quorate.sql.session.service;

import io.quorate.sql.catalog.Schema;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.lock.SessionLocks.Scope;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.TableLockMode;
import io.quorate.tso.api.Timestamp;

/// Tells a snapshot that its exporter still holds from any other time that an identifier names.
///
/// The exporter holds a lock that is named after the snapshot, and an importer probes that lock.
/// Neither mode conflicts with itself, so only an exporter makes a probe fail. The answer matters
/// only to policies, views and SECURITY DEFINER routines, so a database without them takes no lock.
///
/// @param schema the database at the snapshot
public record SnapshotExports(SessionLocks locks, Schema schema, Timestamp snapshot) {
    private static final TableLockMode EXPORT = TableLockMode.SHARE;
    private static final TableLockMode PROBE = TableLockMode.ROW_EXCLUSIVE;

    /// Marks the snapshot as exported until the scope ends.
    public void hold(Scope scope) {
        if (limitsRows()) {
            locks.lock(tag(), EXPORT, scope);
        }
    }

    /// Ends a [#hold] for the session.
    public void release() {
        locks.unlock(tag(), EXPORT);
    }

    /// Whether another session has marked the snapshot.
    public boolean isHeld() {
        if (!limitsRows()) {
            return false;
        }
        if (!locks.tryLock(tag(), PROBE, Scope.SESSION)) {
            return true;
        }
        locks.unlock(tag(), PROBE);
        return false;
    }

    private boolean limitsRows() {
        return schema.tables().stream().anyMatch(table -> table.rowSecurity().isEnabled())
                || !schema.views().isEmpty()
                || schema.routines().stream()
                        .anyMatch(routine -> routine.attributes().isSecurityDefiner());
    }

    private LockTag tag() {
        return LockTag.object(
                "snapshot " + SnapshotNames.identifier(schema.databaseOid(), snapshot));
    }
}
