package io.quorate.sql.exec.replica;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.AccessMethod;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.LongValue;
import io.quorate.sql.row.LongValueReader;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.LazyValue;
import io.quorate.sql.type.encoding.TextPieces;
import io.quorate.sql.type.encoding.ValueEncoding;
import io.quorate.txn.internal.StatementAccess;
import io.quorate.txn.internal.Transaction;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Finds rows of one table or partition by the values of a publisher's replica identity: through a unique key that the identity
/// covers, or else by comparing all values, in the range of an index or in the whole table.
final class RowFinder {
    private final TableRows rows;

    /// The positions of the identity's columns.
    private final int[] positions;

    private final @Nullable IndexDescriptor index;

    RowFinder(TableRows rows, RemoteTable remote) {
        this.rows = rows;
        TableDescriptor table = rows.table();
        List<Integer> ids =
                remote.identity().stream()
                        .map(number ->
                                RemoteTable.columnIn(table, remote.columns().get(number)).id())
                        .toList();
        positions = ids.stream().mapToInt(table::positionOf).toArray();
        index =
                table.validIndexes().stream()
                        .filter(each ->
                                each.method() == AccessMethod.BTREE
                                        && !each.isPartial()
                                        && !each.isExclusion()
                                        && !each.columnIds().isEmpty()
                                        && ids.containsAll(each.columnIds()))
                        .max(
                                Comparator.comparing(IndexDescriptor::primary)
                                        .thenComparing(IndexDescriptor::unique)
                                        .thenComparingInt(each -> each.columnIds().size()))
                        .orElse(null);
        if (index == null && !remote.isFull()) {
            throw new QuorateException(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "logical replication target relation \"%s.%s\" has no index on the publisher's replica identity"
                            .formatted(table.schema(), table.name()));
        }
    }

    /// @param values those of the identity's columns
    Search search(@Nullable Object[] values) {
        return new Search(values);
    }

    /// The search for one row.
    final class Search {
        private final @Nullable Object[] wanted = new Object[rows.table().columns().size()];
        private final ByteSlice prefix;
        private final boolean isUnique;

        private Search(@Nullable Object[] values) {
            for (int i = 0; i < positions.length; i++) {
                wanted[positions[i]] = values[i];
            }
            if (index == null) {
                prefix = Keys.ofIndex(rows.table(), rows.table().primary()).start();
                isUnique = false;
                return;
            }
            int[] indexed = rows.table().positionsOf(index);
            @Nullable Object[] key = new Object[indexed.length];
            boolean hasNull = false;
            for (int i = 0; i < key.length; i++) {
                key[i] = wanted[indexed[i]];
                hasNull |= key[i] == null;
            }
            prefix = rows.prefix(index, key);
            isUnique = index.unique() && !hasNull;
        }

        /// The key of the row or of its index entry; null if a range has to be scanned.
        @Nullable ByteSlice key() {
            return isUnique ? prefix : null;
        }

        ByteSlice rowKeyOf(KeyValue entry) {
            return index == null || index.primary()
                    ? entry.key()
                    : rows.rowKeyOf(index, entry.key(), entry.value());
        }

        /// The first row that matches, among the transaction's own writes too.
        @Nullable KeyValue find(StatementAccess statement) {
            if (isUnique) {
                ByteSlice value = statement.get(prefix);
                return value == null ? null : rowOf(new KeyValue(prefix, value), statement);
            }
            try (Transaction.RowCursor entries =
                    statement.scan(KeyRange.prefix(prefix), false, 0)) {
                for (KeyValue entry = entries.next(); entry != null; entry = entries.next()) {
                    Cancellation.step();
                    KeyValue row = rowOf(entry, statement);
                    if (matches(
                            rows.decodeLazily(
                                    row.key(), row.value(), LongValueReader.of(statement)))) {
                        return row;
                    }
                }
            }
            return null;
        }

        private KeyValue rowOf(KeyValue entry, StatementAccess statement) {
            ByteSlice key = rowKeyOf(entry);
            return key.equals(entry.key())
                    ? entry
                    : new KeyValue(
                            key, Check.present(statement.get(key), "an index entry has its row"));
        }

        /// Compares stored forms, which types without an equality have too, and which tell 1.0 from 1.00.
        private boolean matches(@Nullable Object[] row) {
            for (int position : positions) {
                if (!isWanted(row, position)) {
                    return false;
                }
            }
            return true;
        }

        /// Compares a long string or `bytea` by its hash, without reading it.
        private boolean isWanted(@Nullable Object[] row, int position) {
            return row[position] instanceof LongValue value && TextPieces.isPlain(value.type())
                    ? LongValue.areSame(value, wanted[position])
                    : Objects.equals(stored(row, position), stored(wanted, position));
        }

        private @Nullable ByteSlice stored(@Nullable Object[] row, int position) {
            Object value = LazyValue.resolve(row[position]);
            if (value == null) {
                return null;
            }
            ByteWriter out = new ByteWriter();
            ValueEncoding.encode(rows.table().columns().get(position).type(), value, out);
            return out.toSlice();
        }
    }
}
