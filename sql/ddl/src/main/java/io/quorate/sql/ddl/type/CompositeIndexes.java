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
import io.quorate.sql.type.SqlType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Rebuilds the indexes that compute with a composite or row type whose attributes were added or
/// dropped, or have a new collation. The rows stay as they are, but `p IS NULL` or `upper((p).name)`
/// may have another value for them. Searches would then miss rows.
public final class CompositeIndexes {
    /// The classes of SQLSTATE that blame an index's expressions or the rows, and not the transaction or the cluster.
    private static final Set<String> DEFINITION_ERRORS =
            Set.of("0A", "20", "21", "22", "23", "2F", "42", "P0");

    private final DdlSession session;

    /// The types or functions that the statement has changed.
    private final List<CatalogObject> changed = new ArrayList<>();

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
        for (Change<Long, TableDescriptor> change :
                after.objects().tables().changesSince(before.objects().tables())) {
            TableDescriptor old = change.before();
            TableDescriptor now = change.after();
            if (old != null && now != null && RowTypeUsers.changesCollation(old, now, after)) {
                changed.add(now);
            }
        }
        TypeUsers users = new TypeUsers(changed, TypeUsers.Reach.TYPES_AND_READS, after);
        for (TableDescriptor table : users.candidates(TableDescriptor.class)) {
            for (IndexDescriptor index : table.secondary()) {
                if (computesWith(users::isAffected, index, table, users)) {
                    rebuild(index, table);
                }
            }
        }
    }

    /// Runs after CREATE OR REPLACE FUNCTION. A migration may change a type and then adapt a function to keep its results, when
    /// the index has already been rebuilt with the old body. Indexes without composite types cannot be in that state.
    ///
    /// @param before the schema as the statement found it
    public void rebuildCallersSince(Schema before) {
        Schema after = session.changes().known();
        for (Change<Long, RoutineDescriptor> change :
                after.objects().routines().changesSince(before.objects().routines())) {
            RoutineDescriptor old = change.before();
            RoutineDescriptor now = change.after();
            if (old != null && now != null && !old.body().equals(now.body())) {
                changed.add(now);
            }
        }
        LongPredicate isComposite = oid -> usesComposite(oid, List.of(before, after));
        TypeUsers users = new TypeUsers(changed, TypeUsers.Reach.TYPES_AND_READS, after);
        for (TableDescriptor table : users.candidates(TableDescriptor.class)) {
            for (IndexDescriptor index : table.secondary()) {
                if (computesWith(users::isAffected, index, table, users)
                        && computesWith(isComposite, index, table, users)) {
                    rebuild(index, table);
                }
            }
        }
    }

    /// Whether the object is a type with attributes, or a routine or operator that reaches one in any of the schemas.
    private static boolean usesComposite(long oid, List<Schema> schemas) {
        Set<Long> seen = new HashSet<>(Set.of(oid));
        Deque<Long> pending = new ArrayDeque<>(seen);
        while (!pending.isEmpty()) {
            Cancellation.step();
            long next = pending.remove();
            for (Schema schema : schemas) {
                TypeDescriptor type = schema.typeOrRowType(next);
                if (type != null && hasAttributes(type.type())) {
                    return true;
                }
                CatalogObject object = schema.object(next);
                if (object instanceof RoutineDescriptor || object instanceof OperatorDescriptor) {
                    for (Use use : Uses.of(object, schema)) {
                        if (seen.add(use.object())) {
                            pending.add(use.object());
                        }
                    }
                }
            }
        }
        return false;
    }

    private static boolean hasAttributes(@Nullable SqlType type) {
        return type != null && (type.hasKnownFields() || hasAttributes(type.element()));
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
                changed.add(now);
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

    /// Whether the expressions or the predicate of an index use an object whose oid matches.
    private static boolean computesWith(
            LongPredicate oids, IndexDescriptor index, TableDescriptor table, TypeUsers users) {
        for (ColumnDescriptor column : table.columns()) {
            String sql = column.defaultSql();
            if (sql != null
                    && column.isHidden()
                    && index.isAbout(column.id())
                    && users.computesWith(oids, sql, table)) {
                return true;
            }
        }
        return false;
    }

    /// PostgreSQL changes the type whatever becomes of an index, and a migration may repair a function in its next statement.
    /// So an index that cannot be built keeps its entries.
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
