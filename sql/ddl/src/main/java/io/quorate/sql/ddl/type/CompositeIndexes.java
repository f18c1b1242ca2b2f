package io.quorate.sql.ddl.type;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.PersistentTreeMap;
import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.OperatorDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor.Use;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.dependency.Uses;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.backfill.IndexRebuilds;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.StoredExpressions;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Rebuilds the indexes that compute with a composite or row type whose attributes were added or dropped. The rows stay as they
/// are, but `p IS NULL` may have another value for them. Searches would then miss rows.
///
/// An index that calls a user's function is left alone, as in PostgreSQL: the migration may be
/// about to adapt that function.
public final class CompositeIndexes {
    /// The classes of SQLSTATE that blame an index's expressions or the rows, and not the transaction or the cluster.
    private static final Set<String> DEFINITION_ERRORS = Set.of("0A", "22", "23", "42");

    private final DdlSession session;

    /// The changed types, and the tables and views with changed row types, by oid.
    private final Map<Long, CatalogObject> changed = new TreeMap<>();

    public CompositeIndexes(DdlSession session) {
        this.session = session;
    }

    /// Runs after [RowTypeUsers#update], when all descriptors embed the new types.
    ///
    /// @param before the schema as the statement found it
    public void rebuildSince(Schema before) {
        Schema after = session.changes().known();
        if (after == before) {
            return;
        }
        addChanged(before.objects().types(), after.objects().types(), TypeDescriptor::type);
        addChanged(
                before.objects().tables(),
                after.objects().tables(),
                table -> table.rowType().type());
        addChanged(
                before.objects().views(), after.objects().views(), view -> view.rowType().type());
        for (TableDescriptor table : findUsers(after)) {
            for (IndexDescriptor index : table.secondary()) {
                if (computesWith(changed::containsKey, index, table, after)) {
                    rebuild(index, table);
                }
            }
        }
    }

    private <T extends CatalogObject> void addChanged(
            PersistentTreeMap<Long, T> before,
            PersistentTreeMap<Long, T> after,
            Function<T, SqlType> typeOf) {
        for (Change<Long, T> change : after.changesSince(before)) {
            T old = change.before();
            T now = change.after();
            if (old != null
                    && now != null
                    && !haveSameAttributes(typeOf.apply(old), typeOf.apply(now))) {
                changed.put(now.oid(), now);
            }
        }
    }

    private static boolean haveSameAttributes(SqlType old, SqlType now) {
        if (old.fields().size() != now.fields().size()) {
            return false;
        }
        for (int i = 0; i < old.fields().size(); i++) {
            SqlType.Field field = old.fields().get(i);
            SqlType.Field counterpart = now.fields().get(i);
            if (field.number() != counterpart.number()
                    || !haveSameAttributes(field.type(), counterpart.type())) {
                return false;
            }
        }
        return old.element() == null
                || now.element() == null
                || haveSameAttributes(old.element(), now.element());
    }

    /// Returns the tables that may refer to a changed type.
    private List<TableDescriptor> findUsers(Schema schema) {
        Map<Long, TableDescriptor> tables = new TreeMap<>();
        for (CatalogObject object : changed.values()) {
            Cancellation.step();
            if (object instanceof TableDescriptor table) {
                tables.put(table.oid(), table);
            }
            for (CatalogObject user : schema.referrersOf(object)) {
                if (user instanceof TableDescriptor table) {
                    tables.put(table.oid(), table);
                }
            }
        }
        return List.copyOf(tables.values());
    }

    /// Whether the expressions or the predicate of an index use a type whose oid matches, and only
    /// built-in functions.
    private static boolean computesWith(
            LongPredicate oids, IndexDescriptor index, TableDescriptor table, Schema schema) {
        boolean usesType = false;
        for (ColumnDescriptor column : table.columns()) {
            String sql = column.defaultSql();
            if (sql == null || !column.isHidden() || !index.isAbout(column.id())) {
                continue;
            }
            usesType |= readsType(oids, sql, table);
            for (Use use : Uses.of(sql, schema)) {
                CatalogObject used = schema.object(use.object());
                if (used instanceof RoutineDescriptor || used instanceof OperatorDescriptor) {
                    return false;
                }
                usesType |= oids.test(use.object());
            }
        }
        return usesType;
    }

    private static boolean readsType(LongPredicate oids, String sql, TableDescriptor table) {
        if (oids.test(table.oid()) && StoredExpressions.readsOwnRow(sql)) {
            return true;
        }
        return table.visibleColumns().stream()
                .anyMatch(column ->
                        matches(oids, column.type())
                                && StoredExpressions.namesColumn(sql, column.name()));
    }

    private static boolean matches(LongPredicate oids, @Nullable SqlType type) {
        return type != null && (oids.test(type.oid()) || matches(oids, type.element()));
    }

    /// PostgreSQL changes the type whatever becomes of an index, so an index that cannot be built
    /// keeps its entries.
    private void rebuild(IndexDescriptor index, TableDescriptor table) {
        session.changes().lock(DdlLock.ALTER, table);
        try {
            IndexRebuilds.recompute(table.oid(), index, session);
        } catch (QuorateException failure) {
            if (failure.code() != ErrorCode.OBJECT_IN_USE
                    && !DEFINITION_ERRORS.contains(failure.sqlState().substring(0, 2))) {
                throw failure;
            }
            session.warn(
                    "01000",
                    "index \"%s\" is out of date and needs REINDEX: %s"
                            .formatted(index.name(), failure.message()));
        }
    }
}
