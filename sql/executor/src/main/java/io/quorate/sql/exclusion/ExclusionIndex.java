package io.quorate.sql.exclusion;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.row.KeyParts;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.LazyValue;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.value.Multirange;
import io.quorate.sql.type.value.Range;
import io.quorate.txn.internal.StatementAccess;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The index of an exclusion constraint, read as entries that may conflict.
public final class ExclusionIndex {
    private final TableRows rows;
    private final IndexDescriptor descriptor;
    private final int[] positions;
    private final int equalities;

    /// How many of the range columns, which come first among them, are compared by `&&`.
    private final int overlaps;

    /// The constrained values of a row that has no NULL and no empty range among them.
    ///
    /// @param group the key prefix for its `=` columns
    /// @param position the key prefix for all its columns
    /// @param ranges for each range column, its disjoint ranges in order
    /// @param overlaps how many of those columns are compared by `&&`; the rest are compared by `-|-`
    record Values(ByteSlice group, ByteSlice position, List<List<Range>> ranges, int overlaps) {
        boolean conflictsWith(Values other) {
            for (int i = 0; i < ranges.size(); i++) {
                if (i < overlaps
                        ? !overlap(ranges.get(i), other.ranges.get(i))
                        : !isAdjacent(i, other)) {
                    return false;
                }
            }
            return group.equals(other.group);
        }

        /// Whether it can conflict neither with `later` nor with any entry after that.
        boolean endsBefore(Values later) {
            return !group.equals(later.group)
                    || (!ranges.isEmpty()
                            && ranges.getFirst()
                                    .getLast()
                                    .isBefore(later.ranges.getFirst().getFirst())
                            && (overlaps > 0 || !isAdjacent(0, later)));
        }

        /// Only the outer bounds of a multirange count.
        private boolean isAdjacent(int column, Values other) {
            return hull(ranges.get(column)).isAdjacentTo(hull(other.ranges.get(column)));
        }

        private static Range hull(List<Range> parts) {
            return parts.getFirst().merged(parts.getLast());
        }

        private static boolean overlap(List<Range> left, List<Range> right) {
            int i = 0;
            int j = 0;
            while (i < left.size() && j < right.size()) {
                if (left.get(i).isBefore(right.get(j))) {
                    i++;
                } else if (right.get(j).isBefore(left.get(i))) {
                    j++;
                } else {
                    return true;
                }
            }
            return false;
        }
    }

    record Entry(ByteSlice key, ByteSlice rowKey, Values values) {}

    public ExclusionIndex(TableRows rows, IndexDescriptor descriptor) {
        this.rows = rows;
        this.descriptor = descriptor;
        positions = rows.table().positionsOf(descriptor);
        equalities =
                Check.present(
                                descriptor.attribute(IndexAttribute.Exclusion.class),
                                "the index serves an exclusion constraint")
                        .equalities();
        IndexAttribute.Adjacency adjacency = descriptor.attribute(IndexAttribute.Adjacency.class);
        overlaps = positions.length - equalities - (adjacency == null ? 0 : adjacency.columns());
    }

    /// Reads the whole index; null if the constraint holds.
    public @Nullable Conflict findConflict(StatementAccess statement) {
        Sweep sweep = new Sweep(this);
        try (Transaction.RowCursor cursor =
                statement.scan(Keys.ofIndex(rows.table(), descriptor), false, 0)) {
            for (KeyValue stored = cursor.next(); stored != null; stored = cursor.next()) {
                Cancellation.step();
                Conflict conflict = sweep.add(stored);
                if (conflict != null) {
                    return conflict;
                }
            }
        }
        return null;
    }

    TableRows rows() {
        return rows;
    }

    IndexDescriptor descriptor() {
        return descriptor;
    }

    /// Whether the entries of a group are disjoint ranges, so that any conflict shows between adjacent entries.
    boolean isDisjoint() {
        return positions.length == equalities + 1
                && overlaps == 1
                && rows.typeOf(descriptor, equalities).kind() == TypeKind.RANGE;
    }

    /// Leaves out the group's guard keys, and entries whose first range is NULL.
    KeyRange entriesOf(ByteSlice group) {
        return KeyRange.prefix(
                positions.length == equalities ? group : group.concat(KeyParts.NOT_NULL.start()));
    }

    /// Null for a row that conflicts with none.
    @Nullable Values valuesOf(@Nullable Object[] row) {
        @Nullable Object[] values = new Object[positions.length];
        List<List<Range>> ranges = new ArrayList<>(positions.length - equalities);
        for (int i = 0; i < values.length; i++) {
            Object value = LazyValue.resolve(row[positions[i]]);
            if (value == null) {
                return null;
            }
            values[i] = value;
            if (i >= equalities) {
                List<Range> parts =
                        value instanceof Multirange set ? set.ranges() : List.of((Range) value);
                if (parts.isEmpty() || parts.getFirst().isEmpty()) {
                    return null;
                }
                ranges.add(parts);
            }
        }
        return new Values(
                rows.prefix(descriptor, Arrays.copyOf(values, equalities)),
                rows.prefix(descriptor, values),
                ranges,
                overlaps);
    }

    /// Null as in [#valuesOf].
    @Nullable Entry entryOf(KeyValue stored) {
        Values values = valuesOf(rows.decodeEntry(descriptor, stored.key(), stored.value()));
        return values == null
                ? null
                : new Entry(
                        stored.key(),
                        rows.rowKeyOf(descriptor, stored.key(), stored.value()),
                        values);
    }
}
