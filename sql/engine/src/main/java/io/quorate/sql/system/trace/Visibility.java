package io.quorate.sql.system.trace;

import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.internal.trace.LockWait;
import org.jspecify.annotations.Nullable;

/// What a role may see of the records of statements.
public final class Visibility {
    static final String HIDDEN = "<insufficient privilege>";

    private Visibility() {}

    /// Whether the reader may see the statements that a role ran.
    public static boolean sees(Principal reader, long role) {
        return reader.oid() == role || readsAll(reader);
    }

    /// Null if it is unknown or hidden. A statement can wait for a row that its role may not read, as through a foreign key.
    static @Nullable String keyOf(LockWait wait, Principal reader) {
        TableDescriptor table = reader.schema().table(wait.relationOid());
        boolean isVisible =
                wait.relationOid() == 0
                        || readsAll(reader)
                        || (table != null && reader.mayRead(table));
        return isVisible && !wait.key().isEmpty() ? wait.key() : null;
    }

    static String statementsOf(LockWait.Holder holder, Principal reader) {
        return sees(reader, holder.origin().role()) ? holder.statements() : HIDDEN;
    }

    private static boolean readsAll(Principal reader) {
        return reader.hasPrivilegesOf(RoleDirectory.READ_ALL_STATS);
    }
}
