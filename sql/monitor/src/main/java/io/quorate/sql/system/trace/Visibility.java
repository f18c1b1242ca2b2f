package io.quorate.sql.system.trace;

import io.quorate.sql.access.Principal;
import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.access.Securable;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.internal.trace.LockWait;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a role may see of the records of statements.
public final class Visibility {
    static final String HIDDEN = "<insufficient privilege>";

    private Visibility() {}

    /// Whether the reader may see the statements that a role ran.
    public static boolean sees(Principal reader, long role) {
        return reader.oid() == role || readsAll(reader);
    }

    /// Returns whether the reader may now read, in all rows, the values that the keys of an index show.
    /// The table may be in another database.
    ///
    /// @param index null if it is unknown, so that a key may show any column
    public static boolean seesKeys(
            Principal reader, TableDescriptor table, @Nullable IndexDescriptor index) {
        Catalog catalog = reader.schema().catalog();
        long ownDatabase = reader.schema().databaseOid();
        Schema schema = catalog.schema(catalog.databaseOfTable(table.oid(), ownDatabase));
        Principal there = Principal.of(schema, reader.oid());
        if (schema.databaseOid() != ownDatabase
                && !there.has(Right.CONNECT, Securable.of(schema.database()))) {
            return false;
        }
        if (Hierarchy.lineage(table, schema).stream()
                .anyMatch(each ->
                        there.hasOnSchema(Right.USAGE, each.schema()) && there.mayRead(each))) {
            return true;
        }
        // The key of a secondary entry can end with the primary key.
        return index != null
                && index.predicateId() == 0
                && there.hasOnSchema(Right.USAGE, table.schema())
                && !there.isLimitedByPolicies(table)
                && Stream.concat(index.columnIds().stream(), table.primary().columnIds().stream())
                        .allMatch(column ->
                                there.hasOnColumn(Right.SELECT, Securable.of(table), column));
    }

    /// Null if it is unknown or hidden. A statement can wait for a row that its role may not read, as through a foreign key.
    static @Nullable String keyOf(LockWait wait, Principal reader) {
        TableDescriptor table = reader.schema().catalog().table(wait.relationOid());
        boolean isVisible =
                wait.relationOid() == 0
                        || reader.isSuperuser()
                        || (table != null && seesKeys(reader, table, null));
        return isVisible && !wait.key().isEmpty() ? wait.key() : null;
    }

    static String statementsOf(LockWait.Holder holder, Principal reader) {
        return sees(reader, holder.origin().role()) ? holder.statements() : HIDDEN;
    }

    private static boolean readsAll(Principal reader) {
        return reader.hasPrivilegesOf(RoleDirectory.READ_ALL_STATS);
    }
}
