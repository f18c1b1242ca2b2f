package io.quorate.sql.exec.load;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.LoadPage;
import io.quorate.region.internal.SizeLimits;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.row.EntryLimits.Originals;
import io.quorate.sql.row.IndexRecords;
import io.quorate.sql.row.LongReference;
import io.quorate.sql.row.LongValueWriter;
import io.quorate.sql.row.TableRows;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Writes new rows and their index entries to a [KeySink], index by index and in key order. Rows go there at once for as
/// long as their keys ascend; everything else is sorted first. For one thread.
///
/// What a failed load holds goes with its workspace.
public final class TableLoad {
    /// Of a row whose line is not known.
    public static final long NO_LINE = 0;

    private final TableRows rows;
    private final KeySink sink;
    private final Workspace workspace;
    private final Duplicates duplicates;
    private final Supplier<Timestamp> timestamps;
    private final Index primary;
    private final List<Index> secondary = new ArrayList<>();
    private final LongValueWriter longValues;
    private final ByteWriter valueBuffer = new ByteWriter();
    private final ByteWriter columnBuffer = new ByteWriter();

    /// The last key that went to the sink unsorted; null once a row came out of order.
    private @Nullable ByteSlice lastKey = ByteSlice.EMPTY;

    private Timestamp hiddenKeyStart = Timestamp.ZERO;
    private int hiddenKeys;
    private long rowBytes;

    /// Makes the error for a key that is not unique.
    public interface Duplicates {
        /// @param row has at least the index's columns
        /// @param line as given to [#add], if it is still known
        QuorateException of(IndexDescriptor index, @Nullable Object[] row, long line);
    }

    /// @param indexes the secondary ones to fill
    /// @param timestamps gives ones that nothing else has
    public TableLoad(
            TableRows rows,
            List<IndexDescriptor> indexes,
            KeySink sink,
            Workspace workspace,
            Duplicates duplicates,
            Supplier<Timestamp> timestamps,
            int longValueBytesMin) {
        longValues = new LongValueWriter(longValueBytesMin);
        this.rows = rows;
        this.sink = sink;
        this.workspace = workspace;
        this.duplicates = duplicates;
        this.timestamps = timestamps;
        primary = new Index(rows.table().primary(), true);
        IndexRecords.withRecords(rows.table(), indexes)
                .forEach(index -> secondary.add(new Index(index, false)));
    }

    /// The key that a new row will have.
    public ByteSlice newKey(@Nullable Object[] row) {
        if (!rows.table().hasHiddenRowId()) {
            return rows.newRowKey(row, null);
        }
        if (hiddenKeys == 0) {
            hiddenKeyStart = timestamps.get();
        }
        return rows.newHiddenKey(hiddenKeyStart, hiddenKeys++);
    }

    /// Adds a row, whose hidden columns are computed, with its entries. Call [#endRow] next.
    ///
    /// @param writer its `xmin`
    /// @param line where it came from, for errors
    public void add(ByteSlice key, @Nullable Object[] row, long writer, long line) {
        add(key, row, writer, line, Originals.NONE);
    }

    /// As [#add], for a row that a rewrite copies.
    public void add(
            ByteSlice key, @Nullable Object[] row, long writer, long line, Originals originals) {
        ByteSlice value = rows.rowValue(row, writer, longValues, valueBuffer, columnBuffer);
        SizeLimits.checkRow((long) key.length() + value.length());
        rowBytes += key.length() + LongReference.wholeBytes(value);
        int order = lastKey == null ? -1 : key.compareTo(lastKey);
        if (order == 0) {
            throw duplicates.of(primary.descriptor, row, line);
        } else if (order > 0) {
            sink.add(key, value, primary.fromEntry);
            lastKey = key;
        } else {
            if (lastKey != null) {
                beginSorting();
            }
            primary.sorter().add(key, value, new Object[] {line});
        }
        if (!longValues.references().isEmpty()) {
            longValues.writePieces(
                    key, List.of(), (pieceKey, piece) -> addPiece(pieceKey, piece, line));
        }
        addEntries(key, row, line, originals);
    }

    private void addPiece(ByteSlice key, ByteSlice piece, long line) {
        if (lastKey == null) {
            primary.sorter().add(key, piece, new Object[] {line});
        } else {
            sink.sendIfFull();
            sink.add(key, piece, primary.fromEntry);
        }
    }

    /// The unsent rows are sorted with the rest, so that the pages of a load in random order do not overlap.
    private void beginSorting() {
        lastKey = null;
        LoadPage unsent = sink.takeUnsent();
        if (unsent != null) {
            for (LoadPage.Cursor each = unsent.cursor(); each.next(); ) {
                primary.sorter().add(each.key(), each.value(), new Object[] {NO_LINE});
            }
        }
    }

    /// As [#add], for a row that is stored already.
    public void addEntries(
            ByteSlice rowKey, @Nullable Object[] row, long line, Originals originals) {
        for (Index index : secondary) {
            for (TableRows.IndexEntry entry :
                    rows.entries(index.descriptor, row, rowKey, originals)) {
                index.add(entry, row, line);
            }
        }
    }

    /// The size of the rows so far, without index entries.
    public long rowBytes() {
        return rowBytes;
    }

    /// May throw the error of any earlier row.
    public void endRow() {
        sink.sendIfFull();
    }

    /// Writes what is left, and [finishes][KeySink#finish] the sink.
    public void finish() {
        primary.writeSorted();
        secondary.forEach(Index::writeSorted);
        sink.finish();
    }

    /// A unique entry is sorted with notes: its line, and the values of its columns if it does not tell them itself.
    private final class Index {
        private final IndexDescriptor descriptor;
        private final int[] positions;
        private final boolean tellsColumns;

        /// Null for keys that cannot collide.
        private final @Nullable DuplicateError fromEntry;

        private final boolean isPrimary;
        private @Nullable EntrySorter sorter;

        Index(IndexDescriptor descriptor, boolean isPrimary) {
            TableDescriptor table = rows.table();
            this.descriptor = descriptor;
            this.isPrimary = isPrimary;
            positions = table.positionsOf(descriptor);
            tellsColumns = isPrimary || rows.tellsColumnsOf(descriptor);
            boolean isUnique = isPrimary ? !table.hasHiddenRowId() : descriptor.unique();
            fromEntry =
                    isUnique
                            ? (key, value) -> duplicates.of(descriptor, decode(key, value), NO_LINE)
                            : null;
        }

        EntrySorter sorter() {
            if (sorter == null) {
                sorter = new EntrySorter(workspace);
            }
            return sorter;
        }

        void add(TableRows.IndexEntry entry, @Nullable Object[] row, long line) {
            if (!entry.mustBeUnique()) {
                sorter().add(entry);
                return;
            }
            @Nullable Object[] notes = new Object[1 + (tellsColumns ? 0 : positions.length)];
            notes[0] = line;
            for (int i = 1; i < notes.length; i++) {
                notes[i] = row[positions[i - 1]];
            }
            sorter().add(entry.key(), entry.value(), notes);
        }

        void writeSorted() {
            if (sorter == null) {
                return;
            }
            sink.endRun();
            try (EntrySorter entries = sorter) {
                while (entries.next()) {
                    if (entries.isRepeated()) {
                        @Nullable Object[] notes = entries.notes();
                        if (notes.length == 0) {
                            // Two rows have one primary key, which the sink reports.
                            continue;
                        }
                        throw duplicates.of(
                                descriptor,
                                tellsColumns ? decode(entries.key(), entries.value()) : told(notes),
                                (Long) Check.present(notes[0], "a unique entry has a line"));
                    }
                    sink.add(entries.key(), entries.value(), errorOf(entries));
                    sink.sendIfFull();
                }
            }
        }

        private @Nullable DuplicateError errorOf(EntrySorter entry) {
            if (fromEntry == null || tellsColumns) {
                return fromEntry;
            }
            @Nullable Object[] notes = entry.notes();
            return notes.length == 0
                    ? null
                    : (_, _) -> duplicates.of(descriptor, told(notes), NO_LINE);
        }

        private @Nullable Object[] decode(ByteSlice key, ByteSlice value) {
            return isPrimary
                    ? rows.decodePrimaryKey(key, value)
                    : rows.decodeEntry(descriptor, key, value);
        }

        private @Nullable Object[] told(@Nullable Object[] notes) {
            @Nullable Object[] row = new Object[rows.table().columns().size()];
            for (int i = 0; i < positions.length; i++) {
                row[positions[i]] = notes[1 + i];
            }
            return row;
        }
    }
}
