package io.quorate.sql.row;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.row.TableRows.IndexEntry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// How a secondary index maps rows to entries and back. Writers, backfills and checks see only this, through
/// [TableRows#entries] and [TableRows#rowKeyOf].
enum IndexMethod {
    /// One entry, which sorts by the values of the columns.
    ORDERED {
        @Override
        List<IndexEntry> entries(
                TableRows rows, IndexDescriptor index, @Nullable Object[] row, ByteSlice rowKey) {
            return List.of(rows.entry(index, row, rowKey));
        }

        @Override
        ByteSlice referenceOf(
                TableRows rows, IndexDescriptor index, ByteSlice key, ByteSlice value) {
            return rows.referenceOf(index, key, value);
        }
    },

    /// An entry for each term of each column that is not NULL.
    INVERTED {
        @Override
        List<IndexEntry> entries(
                TableRows rows, IndexDescriptor index, @Nullable Object[] row, ByteSlice rowKey) {
            TermKeys keys = new TermKeys(rows.table(), index);
            ByteSlice reference = rows.referenceOf(rowKey);
            List<OperatorClass> classes = IndexTerms.classesOf(index);
            List<IndexEntry> entries = new ArrayList<>();
            for (int column = 0; column < classes.size(); column++) {
                Object value = rows.valueOf(index, column, row);
                if (value == null) {
                    continue;
                }
                IndexTerms terms = new IndexTerms(index, reference.length());
                classes.get(column)
                        .extractor()
                        .extract(rows.typeOf(index, column), value, terms::add);
                for (ByteSlice term : terms.distinct()) {
                    ByteSlice key = keys.key(column, term, reference);
                    int termEnd = key.length() - reference.length();
                    entries.add(new IndexEntry(key, TermKeys.VALUE, false, termEnd));
                }
            }
            return entries;
        }

        @Override
        ByteSlice referenceOf(
                TableRows rows, IndexDescriptor index, ByteSlice key, ByteSlice value) {
            return TermKeys.referenceOf(key);
        }
    },

    /// One entry with the row's vector, unless that has no distance to others.
    VECTOR {
        @Override
        List<IndexEntry> entries(
                TableRows rows, IndexDescriptor index, @Nullable Object[] row, ByteSlice rowKey) {
            Object vector = rows.valueOf(index, 0, row);
            if (vector == null
                    || !VectorEntries.hasDistance(
                            VectorEntries.orderingOf(index).distance(), vector)) {
                return List.of();
            }
            ByteSlice key = rows.entryKey(index, row, rowKey);
            return List.of(
                    new IndexEntry(
                            key, VectorEntries.encode(rows.typeOf(index, 0), vector), false, 0));
        }

        @Override
        ByteSlice referenceOf(
                TableRows rows, IndexDescriptor index, ByteSlice key, ByteSlice value) {
            return VectorKeys.referenceOf(key);
        }
    },

    /// The row's [record][IndexRecords] for another index.
    RECORDS {
        @Override
        List<IndexEntry> entries(
                TableRows rows, IndexDescriptor index, @Nullable Object[] row, ByteSlice rowKey) {
            return List.of(
                    new IndexEntry(
                            rows.entryKey(index, row, rowKey),
                            rows.recordValue(index, row),
                            false,
                            0));
        }

        @Override
        ByteSlice referenceOf(
                TableRows rows, IndexDescriptor index, ByteSlice key, ByteSlice value) {
            return Buckets.columnsOf(index, key);
        }
    };

    static IndexMethod of(IndexDescriptor index) {
        return switch (index.method()) {
            case BTREE -> IndexRecords.areRecords(index) ? RECORDS : ORDERED;
            case INVERTED -> INVERTED;
            case VECTOR -> VECTOR;
        };
    }

    /// In key order, for a row that the index holds.
    abstract List<IndexEntry> entries(
            TableRows rows, IndexDescriptor index, @Nullable Object[] row, ByteSlice rowKey);

    /// The [reference][TableRows#referenceOf] of an entry's row.
    abstract ByteSlice referenceOf(
            TableRows rows, IndexDescriptor index, ByteSlice key, ByteSlice value);
}
