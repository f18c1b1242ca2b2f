package io.quorate.sql.largeobject;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.lock.SessionLocks;
import io.quorate.sql.lock.model.LockTag;
import io.quorate.sql.lock.model.TableLockMode;
import java.util.function.Supplier;

/// Keeps a role from being dropped while an open transaction has stored it in a large object.
public final class RoleLocks {
    private RoleLocks() {}

    /// Locks a role until the transaction ends. Throws if it has been dropped.
    ///
    /// @param newest gives the schema after the wait
    public static void keep(long role, SessionLocks locks, Supplier<Schema> newest) {
        if (role != RoleDirectory.SUPERUSER) {
            locks.lock(
                    LockTag.object(nameOf(role)),
                    TableLockMode.ROW_SHARE,
                    SessionLocks.Scope.TRANSACTION);
            if (RoleDirectory.find(newest.get(), role) == null) {
                throw new QuorateException(
                        ErrorCode.UNDEFINED_OBJECT, "role " + role + " was concurrently dropped");
            }
        }
    }

    /// The lock that DROP ROLE takes exclusively.
    public static String nameOf(long role) {
        return "large objects of role " + role;
    }
}
