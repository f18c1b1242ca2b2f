package io.quorate.sql.row;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.Deferral;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexDescriptor;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Describes where an index records what it holds for each row.
///
/// An index is *computed* if it has an expression or a predicate. Their results can change after a
/// row was written, by a replaced function or a setting, so they cannot lead to the row's entries.
/// Instead the index keeps a *record* for each row that it holds: the values of its columns, under
/// the row's reference. A record is written and deleted in one transaction with its entries.
///
/// The records are stored like one more index of the table, so builds, backups and placement treat
/// them as any other keys.
public final class IndexRecords {
    /// The bit of a key id that marks the records of the index with the remaining bits.
    private static final int RECORDS_BIT = 0x4000;

    private IndexRecords() {}

    /// Whether the index has an expression or a predicate.
    public static boolean isComputed(TableDescriptor table, IndexDescriptor index) {
        return index.isPartial() || hasExpression(table, index);
    }

    private static boolean hasExpression(TableDescriptor table, IndexDescriptor index) {
        for (int columnId : index.columnIds()) {
            if (table.columns().get(table.positionOf(columnId)).isHidden()) {
                return true;
            }
        }
        return false;
    }

    /// Whether the index is computed and older than records, so that it may have entries of rows
    /// that have since changed or gone.
    public static boolean mayHaveStaleEntries(TableDescriptor table, IndexDescriptor index) {
        return !isRecorded(index) && isComputed(table, index);
    }

    /// Whether the index has [IndexAttribute.Recorded].
    public static boolean isRecorded(IndexDescriptor index) {
        return index.attribute(IndexAttribute.Recorded.class) != null;
    }

    /// Returns the index with or without [IndexAttribute.Recorded], which must suit its storage.
    public static IndexDescriptor withRecorded(IndexDescriptor index, boolean isRecorded) {
        return isRecorded
                ? index.with(new IndexAttribute.Recorded())
                : index.without(IndexAttribute.Recorded.class);
    }

    /// Whether a row has at most one entry, whose key follows from stored columns alone. Such an
    /// entry serves as its own record.
    ///
    /// During a build, the writer of a row locks its record even if the index does not hold the row.
    /// Rows outside a unique index share keys, and would wait for each other. So a unique entry
    /// serves only in a finished index that has no records.
    public static boolean isEntryItsRecord(TableDescriptor table, IndexDescriptor index) {
        return switch (index.method()) {
            case BTREE ->
                    !hasExpression(table, index)
                            && !(index.unique() && (isRecorded(index) || index.isBeingBuilt()));
            case INVERTED -> false;
            case VECTOR -> true;
        };
    }

    /// Describes the records of an index as an index with the table's primary key, which includes
    /// the recorded columns. Returns null if the index stores no separate records.
    public static @Nullable IndexDescriptor of(TableDescriptor table, IndexDescriptor index) {
        if (!isRecorded(index) || isEntryItsRecord(table, index)) {
            return null;
        }
        Set<Integer> recorded = new LinkedHashSet<>(index.columnIds());
        recorded.addAll(index.includedIds());
        if (index.isPartial()) {
            recorded.add(index.predicateId());
        }
        IndexDescriptor primary = table.primary();
        IndexAttribute sharding = primary.attribute(IndexAttribute.HashSharded.class);
        return new IndexDescriptor(
                index.oid(),
                index.storage(),
                index.keyId() | RECORDS_BIT,
                index.name(),
                false,
                false,
                primary.columnIds(),
                null,
                index.predicateId(),
                Deferral.NOT_DEFERRABLE,
                List.copyOf(recorded),
                primary.orders(),
                index.state(),
                false,
                sharding == null ? List.of() : List.of(sharding));
    }

    /// Lists the given indexes, each followed by its records if it has any.
    public static List<IndexDescriptor> withRecords(
            TableDescriptor table, List<IndexDescriptor> indexes) {
        List<IndexDescriptor> stored = new ArrayList<>(indexes.size());
        for (IndexDescriptor index : indexes) {
            stored.add(index);
            IndexDescriptor records = of(table, index);
            if (records != null) {
                stored.add(records);
            }
        }
        return stored;
    }

    /// Lists all that has a key prefix in a table: its rows, its indexes and their records.
    public static List<IndexDescriptor> storedIndexes(TableDescriptor table) {
        return withRecords(table, table.indexes());
    }

    /// Describes the records of an index as the rows of a table that has only this index. A build
    /// from that table evaluates no expression.
    public static TableDescriptor asTable(TableDescriptor table, IndexDescriptor index) {
        IndexDescriptor records = Check.present(of(table, index), "the index has records");
        return table.withPrimary(table.primary().withStorage(records.storage(), records.keyId()))
                .withSecondary(List.of(withRecorded(index, false)));
    }

    /// Whether a descriptor names the keys of records.
    public static boolean areRecords(IndexDescriptor index) {
        return (index.keyId() & RECORDS_BIT) != 0;
    }
}
