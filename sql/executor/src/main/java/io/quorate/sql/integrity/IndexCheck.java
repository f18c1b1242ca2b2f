package io.quorate.sql.integrity;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.ErrorObject;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.part.AccessMethod.Capability;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.index.vector.PartitionCheck;
import io.quorate.sql.row.IndexRecords;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.row.VectorKeys;
import io.quorate.txn.internal.StatementAccess;
import io.quorate.txn.internal.Transaction;
import org.jspecify.annotations.Nullable;

/// Compares a secondary index with its table. Every row's entries are looked up, and then the entries are
/// counted. Entries are traced back to their rows only if there are too many.
final class IndexCheck {
    private final CheckedRows table;
    private final TableRows rows;
    private final IndexDescriptor index;
    private final int[] positions;
    private final StatementAccess statement;
    private long expectedEntries;

    private boolean hasDifferingRow;

    IndexCheck(CheckedRows table, IndexDescriptor index, StatementAccess statement) {
        this.table = table;
        this.rows = table.rows();
        this.index = index;
        this.positions = table.table().positionsOf(index);
        this.statement = statement;
    }

    void expectEntry(CheckedRows.Row row, Lookups lookups) {
        // The entries keep one row alive, so it counts once.
        long retainedBytes = row.storedBytes();
        for (TableRows.IndexEntry entry : rows.storedEntries(index, row.values(), row.key())) {
            expect(entry, row, retainedBytes, lookups);
            retainedBytes = 0;
        }
    }

    private void expect(
            TableRows.IndexEntry entry, CheckedRows.Row row, long retainedBytes, Lookups lookups) {
        expectedEntries++;
        lookups.add(
                entry.key(),
                retainedBytes,
                value -> {
                    if (entry.value().equals(value)) {
                        return;
                    }
                    boolean isDuplicate = value != null && isBackedByRow(entry.key(), value);
                    hasDifferingRow = true;
                    if (isDuplicate) {
                        throw duplicate(row.values());
                    }
                    throw corrupt(value == null ? "lacks an entry" : "has a wrong entry")
                            .withDetail(
                                    "Key "
                                            + table.describe(positions, row.values())
                                            + " of row "
                                            + table.identify(row)
                                            + ".");
                });
    }

    /// Whether the check has failed on a row, and not on an entry without one.
    boolean hasDifferingRow() {
        return hasDifferingRow;
    }

    /// As [#finish], but allows the duplicates of a deferrable constraint, whose check may be pending.
    void finishEntries() {
        checkCount(false);
    }

    /// Called after the lookups for all rows.
    void finish() {
        checkCount(index.isDistinct() && !index.unique());
        if (index.offers(Capability.NEAREST_SEARCH)) {
            try {
                PartitionCheck.run(statement, table.table(), index);
            } catch (CorruptBytes cause) {
                throw corrupt("is inconsistent: " + cause.getMessage());
            }
        }
    }

    private void checkCount(boolean findsDuplicates) {
        long entries = countEntries(findsDuplicates);
        if (entries == expectedEntries) {
            return;
        }
        try (Transaction.RowCursor cursor = scan()) {
            for (KeyValue entry = cursor.next(); entry != null; entry = cursor.next()) {
                Cancellation.step();
                if (!isBackedByRow(entry.key(), entry.value())) {
                    throw corrupt("has a dangling entry")
                            .withDetail("Key " + describe(entry) + ".");
                }
            }
        }
        throw corrupt("has " + entries + " entries for " + expectedEntries + " rows");
    }

    /// The index of a deferrable constraint can hold duplicates; they are adjacent.
    private long countEntries(boolean findsDuplicates) {
        long count = 0;
        ByteSlice previous = null;
        @Nullable Object @Nullable [] duplicated = null;
        try (Transaction.RowCursor cursor = scan()) {
            for (KeyValue entry = cursor.next(); entry != null; entry = cursor.next()) {
                Cancellation.step();
                count++;
                if (findsDuplicates) {
                    @Nullable Object[] values = decode(entry.key(), entry.value());
                    ByteSlice current = uniqueKey(values);
                    if (current != null && current.equals(previous) && duplicated == null) {
                        duplicated = values;
                    }
                    previous = current;
                }
            }
        }
        // With surplus entries, a duplicate may be a dangling one.
        if (duplicated != null && count == expectedEntries) {
            throw duplicate(duplicated);
        }
        return count;
    }

    /// Null if a NULL makes the row distinct from all others.
    private @Nullable ByteSlice uniqueKey(@Nullable Object[] row) {
        @Nullable Object[] values = new Object[positions.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = row[positions[i]];
            if (values[i] == null && !index.nullsNotDistinct()) {
                return null;
            }
        }
        return rows.prefix(index, values);
    }

    private Transaction.RowCursor scan() {
        KeyRange entries =
                index.offers(Capability.NEAREST_SEARCH)
                        ? new VectorKeys(table.table(), index).range(VectorKeys.Section.ENTRIES)
                        : Keys.ofIndex(table.table(), index);
        return statement.scan(entries, false, 0);
    }

    private boolean isBackedByRow(ByteSlice key, ByteSlice value) {
        ByteSlice rowKey = rowKeyOf(key, value);
        ByteSlice stored = statement.get(rowKey);
        if (stored == null) {
            return false;
        }
        CheckedRows.Row row = table.compute(rowKey, stored);
        boolean isBacked =
                rows.storedEntries(index, row.values(), rowKey).stream()
                        .anyMatch(expected ->
                                expected.key().equals(key) && expected.value().equals(value));
        if (!isBacked) {
            hasDifferingRow = true;
        }
        return isBacked;
    }

    /// A term does not tell the value that it came from.
    private String describe(KeyValue entry) {
        return index.offers(Capability.RETURN_COLUMNS) && !IndexRecords.areRecords(index)
                ? table.describe(positions, decode(entry.key(), entry.value()))
                : CheckedRows.hex(entry.key());
    }

    private @Nullable Object[] decode(ByteSlice key, ByteSlice value) {
        try {
            return rows.decodeEntry(index, key, value);
        } catch (CorruptBytes cause) {
            throw undecodable(key, cause);
        }
    }

    private ByteSlice rowKeyOf(ByteSlice key, ByteSlice value) {
        try {
            return rows.rowKeyOf(index, key, value);
        } catch (CorruptBytes cause) {
            throw undecodable(key, cause);
        }
    }

    private QuorateException undecodable(ByteSlice key, CorruptBytes cause) {
        return corrupt("has an entry that cannot be decoded")
                .withDetail("Key " + CheckedRows.hex(key) + ": " + cause.getMessage() + ".");
    }

    private QuorateException duplicate(@Nullable Object[] row) {
        return table.corrupt("unique constraint \"" + index.name() + "\" is violated")
                .withDetail("Key " + table.describe(positions, row) + " is duplicated.")
                .withObject(object());
    }

    private QuorateException corrupt(String problem) {
        return new QuorateException(
                        ErrorCode.INDEX_CORRUPTED,
                        "index \""
                                + index.name()
                                + "\" of table \""
                                + table.table().name()
                                + "\" "
                                + problem)
                .withHint("Rebuild the index with REINDEX.")
                .withObject(object());
    }

    private ErrorObject object() {
        return ErrorObject.ofConstraint(table.table().schema(), table.table().name(), index.name());
    }
}
