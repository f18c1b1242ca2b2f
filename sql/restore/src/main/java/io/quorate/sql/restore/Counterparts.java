package io.quorate.sql.restore;

import io.quorate.sql.catalog.CollationDescriptor;
import io.quorate.sql.catalog.NamespaceDescriptor;
import io.quorate.sql.catalog.OperatorDescriptor;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TextSearchDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds in the live database what stands for an object of a [RestoreSource]: the object itself where oids are comparable,
/// or else the one that has its name. Each method returns null if there is none.
record Counterparts(RestoreSource source, Schema live) {
    /// No type has this oid.
    private static final long NO_TYPE = -1;

    @Nullable Relation of(Relation relation) {
        Relation same = source.isOwnPast() ? live.relation(relation.oid()) : null;
        return same != null ? same : live.find(relation.schema(), relation.name(), List.of());
    }

    @Nullable TypeDescriptor of(TypeDescriptor type) {
        TypeDescriptor same = source.isOwnPast() ? live.typeOrRowType(type.oid()) : null;
        return same != null ? same : live.findTypeOrRowType(type.schema(), type.name(), List.of());
    }

    @Nullable SequenceDescriptor of(SequenceDescriptor sequence) {
        SequenceDescriptor same = source.isOwnPast() ? live.sequence(sequence.oid()) : null;
        return same != null
                ? same
                : live.findSequence(sequence.schema(), sequence.name(), List.of());
    }

    @Nullable CollationDescriptor of(CollationDescriptor collation) {
        CollationDescriptor same = source.isOwnPast() ? live.collation(collation.oid()) : null;
        return same != null
                ? same
                : live.findCollation(collation.schema(), collation.name(), List.of());
    }

    @Nullable TextSearchDescriptor of(TextSearchDescriptor configuration) {
        TextSearchDescriptor same =
                source.isOwnPast() ? live.searchConfiguration(configuration.oid()) : null;
        if (same != null) {
            return same;
        }
        return live.database().searchConfigurations().stream()
                .filter(each ->
                        each.name().equals(configuration.name())
                                && each.schemaIn(live)
                                        .equals(configuration.schemaIn(source.schema())))
                .findAny()
                .orElse(null);
    }

    /// @param restored the oids of the objects that are being restored. No live routine takes their types
    @Nullable RoutineDescriptor of(RoutineDescriptor routine, Set<Long> restored) {
        List<Long> inputs =
                routine.inputTypes().stream().map(oid -> typeOid(oid, restored)).toList();
        RoutineDescriptor same = source.isOwnPast() ? live.routine(routine.oid()) : null;
        return Stream.concat(
                        Stream.ofNullable(same),
                        live.findRoutines(routine.schema(), routine.name(), List.of()).stream())
                .filter(each -> each.inputTypes().equals(inputs))
                .findFirst()
                .orElse(null);
    }

    /// @param restored as for a routine
    @Nullable OperatorDescriptor of(OperatorDescriptor operator, Set<Long> restored) {
        List<Long> types =
                operator.operandTypes().stream().map(oid -> typeOid(oid, restored)).toList();
        return source.isOwnPast()
                        && live.object(operator.oid()) instanceof OperatorDescriptor same
                        && same.operandTypes().equals(types)
                ? same
                : live.findOperator(operator.schema(), operator.name(), types, List.of());
    }

    /// The live oid of an object of any kind that a `reg…` value can name, except a role.
    @Nullable Long oidOf(long oid) {
        Schema past = source.schema();
        SequenceDescriptor sequence = past.sequence(oid);
        if (sequence != null) {
            return oidOrNull(of(sequence), SequenceDescriptor::oid);
        }
        Relation relation = past.relation(oid);
        if (relation != null) {
            return oidOrNull(of(relation), Relation::oid);
        }
        RoutineDescriptor routine = past.routine(oid);
        if (routine != null) {
            return oidOrNull(of(routine, Set.of()), RoutineDescriptor::oid);
        }
        if (past.object(oid) instanceof OperatorDescriptor operator) {
            return oidOrNull(of(operator, Set.of()), OperatorDescriptor::oid);
        }
        TextSearchDescriptor configuration = past.searchConfiguration(oid);
        if (configuration != null) {
            return oidOrNull(of(configuration), TextSearchDescriptor::oid);
        }
        if (past.typeOrRowType(oid) != null || past.typeOfElements(oid) != null) {
            long type = typeOid(oid, Set.of());
            return type == NO_TYPE ? null : (Long) type;
        }
        TableDescriptor table = past.tableWithPart(oid);
        IndexDescriptor index = table == null ? null : table.index(oid);
        if (table != null && index != null) {
            return indexOid(table.schema(), index);
        }
        for (NamespaceDescriptor old : past.namespaces()) {
            if (old.oid() == oid) {
                return namespaceOid(old);
            }
        }
        return null;
    }

    private @Nullable Long indexOid(String schema, IndexDescriptor old) {
        if (source.isOwnPast() && live.tableWithPart(old.oid()) != null) {
            return old.oid();
        }
        TableDescriptor table = live.findTableOfIndex(schema, old.name(), List.of());
        return table == null
                ? null
                : table.indexes().stream()
                        .filter(each -> each.name().equals(old.name()))
                        .map(IndexDescriptor::oid)
                        .findAny()
                        .orElse(null);
    }

    private @Nullable Long namespaceOid(NamespaceDescriptor old) {
        if (source.isOwnPast()
                && live.namespaces().stream().anyMatch(each -> each.oid() == old.oid())) {
            return old.oid();
        }
        return oidOrNull(live.namespace(old.name()), NamespaceDescriptor::oid);
    }

    private static <T> @Nullable Long oidOrNull(@Nullable T object, Function<T, Long> oid) {
        return object == null ? null : oid.apply(object);
    }

    /// The column of `now`, the counterpart of `old`, that stands for a column of `old` and has its type.
    @Nullable ColumnDescriptor columnOf(TableDescriptor now, TableDescriptor old, int id) {
        ColumnDescriptor was = old.columns().get(old.positionOf(id));
        ColumnDescriptor column;
        if (source.isOwnPast() && now.oid() == old.oid()) {
            int position = now.positionOf(id);
            column = position < 0 ? null : now.columns().get(position);
        } else {
            column = now.column(was.name());
        }
        return column != null && column.type().oid() == typeOid(was.type().oid(), Set.of())
                ? column
                : null;
    }

    /// The live oid of a type or array type.
    long typeOid(long oid, Set<Long> restored) {
        TypeDescriptor element = source.schema().typeOfElements(oid);
        TypeDescriptor type = element != null ? element : source.schema().typeOrRowType(oid);
        if (type == null || type instanceof TypeDescriptor.ExtensionType) {
            return oid;
        }
        TypeDescriptor found = restored.contains(type.oid()) ? null : of(type);
        return found == null ? NO_TYPE : element != null ? found.arrayOid() : found.oid();
    }
}
