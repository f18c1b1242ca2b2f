package io.quorate.sql.plan;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.statistics.UsageCounter;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.Coercion;
import io.quorate.sql.type.SessionFormat;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The foreign keys of a table and those that refer to it. Tables may refer to each other in circles,
/// so this is filled in once all tables of a plan are there; it does not change afterwards.
public final class TableKeys {
    private final TableDescriptor table;
    private List<Reference> references = List.of();
    private List<Dependent> dependents = List.of();
    private boolean filled;

    /// Null unless the rows are in tables below this one.
    private final @Nullable List<TableKeys> members;

    /// Computed when first asked for.
    private volatile @Nullable List<TableDescriptor> reached;

    public TableKeys(TableDescriptor table, @Nullable List<TableKeys> members) {
        this.table = table;
        this.members = members;
    }

    /// A foreign key of the table.
    ///
    /// @param referenced the table it refers to
    /// @param index over the referenced columns
    /// @param positions of the referring columns, in the order of the index's columns
    /// @param coercions from each of them to the type of the index's column
    /// @param partitions null unless the referenced table is partitioned
    public record Reference(
            ForeignKeyDescriptor key,
            TableRows referenced,
            IndexDescriptor index,
            int[] positions,
            List<Coercion> coercions,
            @Nullable ReferencedPartitions partitions) {
        /// The tables that hold the referenced rows.
        public List<TableDescriptor> tables() {
            return partitions == null ? List.of(referenced.table()) : partitions.tables();
        }

        /// Converts referring values, in place, to the types of the index. False if one is outside the range of its type.
        public boolean coerce(@Nullable Object[] values, SessionFormat format) {
            try {
                for (int i = 0; i < values.length; i++) {
                    Object value = values[i];
                    if (value != null && !coercions.get(i).isIdentity()) {
                        values[i] = coercions.get(i).apply(value, format);
                    }
                }
                return true;
            } catch (QuorateException error) {
                if (error.code() == ErrorCode.NUMERIC_VALUE_OUT_OF_RANGE) {
                    return false;
                }
                throw error;
            }
        }

        /// What counts a lookup of the values; null if no partition could have them.
        public @Nullable UsageCounter counterOf(@Nullable Object[] values) {
            return partitions == null
                    ? UsageCounter.ofIndex(referenced.table().oid(), index.oid())
                    : partitions.counterOf(values);
        }

        /// The key in the referenced index; null if no partition could have it.
        public @Nullable ByteSlice keyOf(@Nullable Object[] values) {
            return partitions == null ? referenced.prefix(index, values) : partitions.keyOf(values);
        }
    }

    /// A foreign key that refers to the table.
    ///
    /// @param table that has it
    /// @param reference leads from a row there to its key here
    /// @param referenced positions of the referenced columns here, in the order of the key
    /// @param positions of the referring columns there, in the order of the key
    /// @param coercions from each referenced column to the referring one
    /// @param rows the rows there that refer to the values given as arguments, with their keys
    /// @param defaults of the referring columns
    /// @param domainChecks for each referring column, over a row: fails if its domain refuses the value
    public record Dependent(
            ForeignKeyDescriptor key,
            PlanNode.ChangedTable table,
            Reference reference,
            int[] referenced,
            int[] positions,
            List<Coercion> coercions,
            PlanNode rows,
            List<Scalar> defaults,
            List<Scalar> domainChecks) {
        /// The index over the referenced columns.
        public IndexDescriptor index() {
            return reference.index();
        }
    }

    public void fill(List<Reference> newReferences, List<Dependent> newDependents) {
        Check.that(!filled, "the keys of a table are filled in once");
        references = List.copyOf(newReferences);
        dependents = List.copyOf(newDependents);
        filled = true;
    }

    public TableDescriptor table() {
        return table;
    }

    public List<Reference> references() {
        return references;
    }

    public List<Dependent> dependents() {
        return dependents;
    }

    /// The tables that hold its rows.
    public List<TableDescriptor> tables() {
        if (table.hasInsteadTriggers()) {
            return List.of();
        }
        return members == null ? List.of(table) : members.stream().map(TableKeys::table).toList();
    }

    /// The tables that a change may look at or write to, its own first. A partitioned table is not among them.
    public List<TableDescriptor> reached() {
        List<TableDescriptor> known = reached;
        if (known == null) {
            known = findReached();
            reached = known;
        }
        return known;
    }

    private List<TableDescriptor> findReached() {
        Map<Long, TableDescriptor> found = new LinkedHashMap<>();
        Deque<TableKeys> open = new ArrayDeque<>(List.of(this));
        Set<TableKeys> seen = new HashSet<>();
        Set<Long> indexes = new HashSet<>();
        while (!open.isEmpty()) {
            TableKeys next = open.remove();
            if (!seen.add(next)) {
                continue;
            }
            next.tables().forEach(each -> found.put(each.oid(), each));
            if (next.members != null) {
                open.addAll(next.members);
            }
            for (Reference reference : next.references) {
                if (indexes.add(reference.index().oid())) {
                    reference.tables().forEach(each -> found.put(each.oid(), each));
                }
            }
            next.dependents.forEach(dependent -> open.add(dependent.table().keys()));
        }
        return List.copyOf(found.values());
    }
}
