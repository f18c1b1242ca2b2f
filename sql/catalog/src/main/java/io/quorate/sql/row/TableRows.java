package io.quorate.sql.row;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.memory.StatementMemory;
import io.quorate.region.internal.AttachedKeys;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.AccessMethod.Capability;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ColumnOrder;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.VersionColumn;
import io.quorate.sql.type.LazyValue;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.encoding.ValueEncoding;
import io.quorate.sql.vector.Column;
import io.quorate.tso.api.Timestamp;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The rows of one table version in both forms. A row is an array of values in the order of
/// [TableDescriptor#columns()]. Immutable, shared by threads.
public final class TableRows {
    static final int ROW_VERSION = 1;

    /// An entry that holds the reference to its row, if its key does not, and nothing else.
    private static final int PLAIN_ENTRY = 1;

    /// An entry with included columns.
    private static final int WIDE_ENTRY = 2;

    /// A buffer that doubles as it grows, and the copy that is taken from it.
    private static final int BUFFER_COPIES = 3;

    private final TableDescriptor table;
    private final int[] primaryPositions;
    private final ColumnOrder[] primaryOrders;
    private final boolean[] storedInValue;

    /// Which columns may get keys of their own: those outside the primary key whose values are objects.
    private final boolean[] mayBeLong;

    private final int[] positionById;
    private final SqlType[] types;

    /// Which columns are read.
    private final boolean[] wanted;

    /// How many columns of the key are read: up to the last one that is wanted.
    private final int keyColumnsRead;

    /// How many wanted columns a row's value may hold.
    private final int valueColumnsRead;

    private final boolean hasMissing;
    private final boolean fetchesRows;

    // The positions of the system columns that are read; otherwise -1.
    private final int ctidPosition;
    private final int xminPosition;

    /// What the keys of the rows begin with, before any bucket.
    private final ByteSlice rowPrefix;

    /// How many parts of a row's key precede its columns: 1 for a bucket, or 0.
    private final int bucketParts;

    /// Whether the rows are the [records][IndexRecords#asTable] of an index.
    private final boolean holdsRecords;

    /// Where the columns of a row's key begin.
    private final int keyColumnsOffset;

    public TableRows(TableDescriptor table) {
        this(table, null);
    }

    /// @param wantedPositions the columns that [#decode] reads, the others being NULL then; null for all
    public TableRows(TableDescriptor table, @Nullable BitSet wantedPositions) {
        this(table, wantedPositions, false);
    }

    /// @param fetchesRows whether no index [covers][#isCoveredBy] the wanted columns, even if it has them
    public TableRows(TableDescriptor table, @Nullable BitSet wantedPositions, boolean fetchesRows) {
        this.table = table;
        this.fetchesRows = fetchesRows;
        rowPrefix = Keys.indexPrefix(table, table.primary()).toSlice();
        bucketParts = Buckets.typesOf(table.primary()).size();
        keyColumnsOffset = Buckets.columnsOffset(table.primary());
        holdsRecords = IndexRecords.areRecords(table.primary());
        types = new SqlType[table.columns().size()];
        wanted = new boolean[types.length];
        primaryPositions = table.positionsOf(table.primary());
        primaryOrders = table.primary().orders().toArray(ColumnOrder[]::new);
        storedInValue = new boolean[table.columns().size()];
        mayBeLong = new boolean[types.length];
        positionById = new int[table.nextColumnId()];
        Arrays.fill(positionById, -1);
        for (int i = 0; i < storedInValue.length; i++) {
            types[i] = table.columns().get(i).type();
            storedInValue[i] = !table.columns().get(i).isHidden() || holdsRecords;
            mayBeLong[i] = !holdsRecords && !Column.isNumber(types[i]);
            if (!table.columns().get(i).isSystem()) {
                positionById[table.columns().get(i).id()] = i;
            }
        }
        boolean anyMissing = false;
        for (int i = 0; i < wanted.length; i++) {
            wanted[i] = wantedPositions == null || wantedPositions.get(i);
            anyMissing |= wanted[i] && table.columns().get(i).missing() != null;
        }
        hasMissing = anyMissing;
        int read = 0;
        for (int i = 0; i < primaryPositions.length; i++) {
            int position = primaryPositions[i];
            storedInValue[position] = !KeyParts.isExact(typeAt(position), primaryOrders[i]);
            mayBeLong[position] = false;
            read = wanted[position] ? i + 1 : read;
        }
        keyColumnsRead = read;
        int inValue = 0;
        for (int i = 0; i < wanted.length; i++) {
            inValue += wanted[i] && storedInValue[i] ? 1 : 0;
        }
        valueColumnsRead = inValue;
        ctidPosition = wantedPosition(VersionColumn.CTID);
        xminPosition = wantedPosition(VersionColumn.XMIN);
    }

    private int wantedPosition(VersionColumn column) {
        int position = table.positionOf(column.id());
        return position >= 0 && wanted[position] ? position : -1;
    }

    public boolean readsSystemColumns() {
        return ctidPosition >= 0 || xminPosition >= 0;
    }

    /// Sets the system columns that are read, for a row with this key and value.
    public void setSystemColumns(ByteSlice key, ByteSlice value, @Nullable Object[] row) {
        if (ctidPosition >= 0) {
            row[ctidPosition] = RowVersions.valueOf(VersionColumn.CTID, key, value);
        }
        if (xminPosition >= 0) {
            row[xminPosition] = RowVersions.valueOf(VersionColumn.XMIN, key, value);
        }
    }

    /// The columns that [#decode] reads.
    public BitSet wantedPositions() {
        BitSet positions = new BitSet(wanted.length);
        for (int i = 0; i < wanted.length; i++) {
            positions.set(i, wanted[i]);
        }
        return positions;
    }

    public TableDescriptor table() {
        return table;
    }

    /// Where a column stands in keys or values.
    public ColumnSource sourceOf(int position) {
        ColumnDescriptor column = table.columns().get(position);
        VersionColumn system = VersionColumn.withId(column.id());
        if (system != null) {
            return new ColumnSource.Derived(system);
        }
        int parts = bucketParts;
        for (int i = 0; i < primaryPositions.length; i++) {
            parts += layoutOf(i).size();
            if (primaryPositions[i] == position && !storedInValue[position]) {
                return new ColumnSource.Key(parts - 1, column.type());
            }
        }
        return new ColumnSource.Stored(column.id(), column.type(), column.missing());
    }

    /// The types of the key's first parts. A bucket is one of them.
    public List<SqlType> keyTypes(int count) {
        return Stream.concat(
                        Buckets.typesOf(table.primary()).stream(),
                        IntStream.range(0, primaryPositions.length)
                                .mapToObj(this::layoutOf)
                                .flatMap(List::stream))
                .limit(count)
                .toList();
    }

    private List<SqlType> layoutOf(int keyColumn) {
        return KeyParts.layout(typeAt(primaryPositions[keyColumn]), primaryOrders[keyColumn]);
    }

    /// An entry of an index other than the primary one.
    ///
    /// @param termEnd where the row's reference begins in the key, if the entries of many rows differ only in that;
    ///     otherwise 0
    public record IndexEntry(ByteSlice key, ByteSlice value, boolean mustBeUnique, int termEnd) {
        private static final Comparator<IndexEntry> BY_KEY = Comparator.comparing(IndexEntry::key);

        /// The entry that has this one's key, among entries in key order.
        public @Nullable IndexEntry withSameKeyIn(List<IndexEntry> entries) {
            int position = Collections.binarySearch(entries, this, BY_KEY);
            return position < 0 ? null : entries.get(position);
        }
    }

    /// The key of a row of a table with a primary key, whose columns are not null.
    public ByteSlice rowKey(@Nullable Object[] row) {
        Check.that(!table.hasHiddenRowId(), "a table with a primary key is keyed by its columns");
        ByteWriter out = Buckets.begin(table, table.primary());
        table.primary().requireCurrent();
        for (int i = 0; i < primaryPositions.length; i++) {
            int position = primaryPositions[i];
            KeyParts.encode(
                    typeAt(position), primaryOrders[i], LazyValue.resolve(row[position]), out);
            EntryLimits.checkKey(table.primary(), out.length());
        }
        Buckets.assign(table.primary(), out);
        return out.toSlice();
    }

    /// As [#rowKey], for a row that is to be written. Throws 54000 if the key is too long, unless
    /// the row has that key already.
    ///
    /// @param oldKey null for a new row
    public ByteSlice newRowKey(@Nullable Object[] row, @Nullable ByteSlice oldKey) {
        ByteSlice key = rowKey(row);
        if (!key.equals(oldKey)) {
            EntryLimits.checkNewKey(table.primary(), key.length());
        }
        return key;
    }

    /// A key for a new row of a table without a primary key: unique because start timestamps are, and
    /// in the order of insertion.
    public ByteSlice newHiddenKey(Timestamp start, int numberInTransaction) {
        Check.that(table.hasHiddenRowId(), "only tables without a primary key have hidden row ids");
        ByteWriter out = Buckets.begin(table, table.primary());
        out.putLong(start.value());
        out.putInt(numberInTransaction);
        Buckets.assign(table.primary(), out);
        return out.toSlice();
    }

    /// What index entries hold of a row's key: all but its prefix and bucket.
    public ByteSlice referenceOf(ByteSlice rowKey) {
        return rowKey.slice(keyColumnsOffset);
    }

    /// The key of the row that has this [reference][#referenceOf].
    public ByteSlice rowKeyOf(ByteSlice reference) {
        return bucketParts == 0
                ? rowPrefix.concat(reference)
                : Buckets.keyOf(table, table.primary(), reference);
    }

    /// What the keys of all rows begin with.
    public ByteSlice rowPrefix() {
        return rowPrefix;
    }

    /// Returns bytes that are equal for two rows exactly if their stored columns are, wherever their
    /// long values lie.
    public ByteSlice fingerprint(@Nullable Object[] row) {
        return rowValue(
                row,
                RowVersions.NO_WRITER,
                new LongValueWriter(1),
                new ByteWriter(),
                new ByteWriter());
    }

    /// Encodes a row, with buffers that the caller keeps for many rows.
    ///
    /// @param writer the `xid` of the transaction that writes it
    /// @param longValues takes the values that the row only refers to
    public ByteSlice rowValue(
            @Nullable Object[] row,
            long writer,
            LongValueWriter longValues,
            ByteWriter out,
            ByteWriter scratch) {
        out.clear();
        longValues.beginRow();
        out.putByte(ROW_VERSION);
        for (int i = 0; i < storedInValue.length; i++) {
            if (storedInValue[i]) {
                writeColumn(i, row[i], mayBeLong[i] ? longValues : null, out, scratch);
            }
        }
        if (writer != RowVersions.NO_WRITER) {
            RowVersions.appendWriter(writer, out);
        }
        if (longValues.references().isEmpty()) {
            return out.toSlice();
        }
        ByteWriter whole = new ByteWriter(out.length() + 32);
        whole.putByte(LongReference.ROW_VERSION);
        LongReference.writeAll(longValues.references(), whole);
        whole.putRaw(out.backingArray(), 1, out.length() - 1);
        return whole.intoSlice();
    }

    /// Decodes the row behind a key and value of the primary index, and reads its long values.
    public @Nullable Object[] decode(ByteSlice key, ByteSlice value, LongValueReader reader) {
        @Nullable Object[] row = decodeLazily(key, value, reader);
        if (LongReference.areIn(value)) {
            reader.load(row, NeededValues.ALL);
        }
        return row;
    }

    /// As [#decode], but leaves a [LongValue] in the place of each long value.
    public @Nullable Object[] decodeLazily(ByteSlice key, ByteSlice value, LongValueReader reader) {
        return decodeInto(key, value, reader, new Object[types.length]);
    }

    /// Decodes the primary key of a row, for an error. The key may be that of one of the row's pieces.
    public @Nullable Object[] decodePrimaryKey(ByteSlice key, ByteSlice value) {
        return decodeLazily(
                AttachedKeys.ownerOf(key),
                AttachedKeys.isAttached(key) ? ByteSlice.of(ROW_VERSION) : value,
                LongValueReader.none());
    }

    /// As [#decodeLazily], into a row whose wanted columns are NULL. Its other columns stay as they are.
    public @Nullable Object[] decodeInto(
            ByteSlice key, ByteSlice stored, LongValueReader reader, @Nullable Object[] row) {
        ByteSlice value = holdsRecords ? LargeRecords.expandIfCompressed(stored) : stored;
        boolean[] seen = hasMissing ? new boolean[types.length] : null;
        if (keyColumnsRead > 0) {
            decodeKeyInto(readerAt(key, keyColumnsOffset), row, seen);
        }
        ByteReader in = new ByteReader(value);
        int version = in.getByte();
        if (version == LongReference.ROW_VERSION) {
            placeLongValues(key, LongReference.readAll(in), reader, row, seen);
        } else {
            requirePlain(version);
        }
        decodeColumnsInto(in, valueColumnsRead, row, seen);
        if (seen != null) {
            fillMissing(row, seen);
        }
        setSystemColumns(key, value, row);
        return counted(row, value);
    }

    private void placeLongValues(
            ByteSlice key,
            List<LongReference> references,
            LongValueReader reader,
            @Nullable Object[] row,
            boolean @Nullable [] seen) {
        // A copy does not keep the row's page alive.
        ByteSlice rowKey = ByteSlice.wrap(key.toByteArray());
        for (int i = 0; i < references.size(); i++) {
            int position = wantedPositionOf(references.get(i));
            if (position >= 0) {
                row[position] = new LongValue(reader, rowKey, references, i, typeAt(position));
                if (seen != null) {
                    seen[position] = true;
                }
            }
        }
    }

    /// Returns whether a column that is read, and whose position passes a test, can have long values.
    public boolean mayHaveLongValue(IntPredicate isAsked) {
        for (int i = 0; i < wanted.length; i++) {
            if (wanted[i] && mayBeLong[i] && isAsked.test(i)) {
                return true;
            }
        }
        return false;
    }

    /// Lists the needed long values of a stored row, without decoding its other columns.
    public List<LongValue> longValues(
            ByteSlice key, ByteSlice value, LongValueReader reader, NeededValues needed) {
        @Nullable Object[] row = new Object[types.length];
        placeLongValues(key, LongReference.allIn(value), reader, row, null);
        return LongValueReader.neededIn(row, needed);
    }

    /// Returns -1 for the reference of a column that is dropped or not read.
    private int wantedPositionOf(LongReference reference) {
        int id = reference.columnId();
        int position = id < positionById.length ? positionById[id] : -1;
        return position >= 0 && wanted[position] ? position : -1;
    }

    private void requirePlain(int version) {
        if (version != ROW_VERSION) {
            throw new CorruptBytes("table " + table.name() + " has a row of version " + version);
        }
    }

    /// Columns that were added after the row was written.
    private void fillMissing(@Nullable Object[] row, boolean[] seen) {
        for (int i = 0; i < seen.length; i++) {
            ByteSlice missing = table.columns().get(i).missing();
            if (!seen[i] && missing != null && wanted[i]) {
                row[i] = ValueEncoding.decode(typeAt(i), missing);
            }
        }
    }

    /// Whether an index has an entry for a row, whose hidden columns are computed.
    public boolean isIn(IndexDescriptor index, @Nullable Object[] row) {
        index.requireCurrent();
        return !index.isPartial() || Boolean.TRUE.equals(row[positionById[index.predicateId()]]);
    }

    /// Makes the entries of a row that are to be written to a secondary index, in key order. Throws
    /// 54000 for an entry beyond [EntryLimits], or a value beyond the limits of [IndexTerms].
    public List<IndexEntry> entries(
            IndexDescriptor index, @Nullable Object[] row, ByteSlice rowKey) {
        return entries(index, row, rowKey, EntryLimits.Originals.NONE);
    }

    /// As [#entries], for a row that a rewrite copies.
    public List<IndexEntry> entries(
            IndexDescriptor index,
            @Nullable Object[] row,
            ByteSlice rowKey,
            EntryLimits.Originals originals) {
        List<IndexEntry> entries = storedEntries(index, row, rowKey);
        for (int i = 0; i < entries.size(); i++) {
            EntryLimits.checkNew(
                    index, entries.get(i), rowKey.length() - keyColumnsOffset, originals);
        }
        return entries;
    }

    /// As [#entries], but for finding or removing what an index holds already. That may be larger
    /// than a new entry.
    public List<IndexEntry> storedEntries(
            IndexDescriptor index, @Nullable Object[] row, ByteSlice rowKey) {
        return isIn(index, row)
                ? IndexMethod.of(index).entries(this, index, row, rowKey)
                : List.of();
    }

    /// Whether two versions of a row share the very objects or long values that a plain index looks
    /// at, so that its entries need not be compared.
    public boolean sharesValues(
            IndexDescriptor index, @Nullable Object[] one, @Nullable Object[] other) {
        index.requireCurrent();
        return sharesValues(index.columnIds(), one, other)
                && sharesValues(index.includedIds(), one, other);
    }

    private boolean sharesValues(
            List<Integer> columnIds, @Nullable Object[] one, @Nullable Object[] other) {
        for (int i = 0; i < columnIds.size(); i++) {
            int position = positionById[columnIds.get(i)];
            if (!LongValue.areSame(one[position], other[position])) {
                return false;
            }
        }
        return true;
    }

    /// The value of an index's column, counted from 0.
    @Nullable Object valueOf(IndexDescriptor index, int column, @Nullable Object[] row) {
        return LazyValue.resolve(row[positionById[index.columnIds().get(column)]]);
    }

    /// The entry of a row in an ordered index, which holds it.
    public IndexEntry entry(IndexDescriptor index, @Nullable Object[] row, ByteSlice rowKey) {
        index.requireCurrent();
        ByteWriter out = Buckets.begin(table, index);
        boolean hasNull = false;
        for (int i = 0; i < index.columnIds().size(); i++) {
            int position = positionById[index.columnIds().get(i)];
            hasNull |= row[position] == null;
            KeyParts.encode(typeAt(position), index.orders().get(i), valueOf(index, i, row), out);
            EntryLimits.checkKey(index, out.length());
        }
        Buckets.assign(index, out);
        ByteSlice reference = referenceOf(rowKey);
        boolean unique = index.unique() && (!hasNull || index.nullsNotDistinct());
        if (!unique) {
            out.putRaw(reference);
            EntryLimits.checkKey(index, out.length());
        }
        ByteSlice value = entryValue(index, row, unique ? reference : ByteSlice.EMPTY);
        return new IndexEntry(out.toSlice(), value, unique, 0);
    }

    private ByteSlice entryValue(
            IndexDescriptor index, @Nullable Object[] row, ByteSlice reference) {
        ByteWriter out = new ByteWriter(2 + reference.length());
        if (index.includedIds().isEmpty()) {
            out.putByte(PLAIN_ENTRY);
            out.putRaw(reference);
            return out.toSlice();
        }
        out.putByte(WIDE_ENTRY);
        out.putVarInt(reference.length());
        out.putRaw(reference);
        writeIncluded(index, row, out);
        return out.toSlice();
    }

    private void writeIncluded(IndexDescriptor index, @Nullable Object[] row, ByteWriter out) {
        ByteWriter scratch = new ByteWriter(32);
        for (int columnId : index.includedIds()) {
            int position = positionById[columnId];
            writeColumn(position, row[position], null, out, scratch);
            ValueSize.count((long) BUFFER_COPIES * out.length());
        }
    }

    /// Encodes the [record][IndexRecords] of a row, in the format of a row.
    ByteSlice recordValue(IndexDescriptor records, @Nullable Object[] row) {
        ByteWriter out = new ByteWriter(32);
        out.putByte(ROW_VERSION);
        writeIncluded(records, row, out);
        return LargeRecords.compressIfLarge(out.intoSlice());
    }

    /// Decodes a [record][IndexRecords] into a row whose other columns are NULL.
    public @Nullable Object[] decodeRecord(ByteSlice value) {
        @Nullable Object[] row = new Object[types.length];
        ByteSlice plain = LargeRecords.expandIfCompressed(value);
        ByteReader in = new ByteReader(plain);
        requirePlain(in.getByte());
        decodeColumnsInto(in, Integer.MAX_VALUE, row, null);
        return counted(row, plain);
    }

    /// The key of a row's only entry, whether or not the index holds the row. The index is not
    /// inverted.
    public ByteSlice entryKey(IndexDescriptor index, @Nullable Object[] row, ByteSlice rowKey) {
        return switch (IndexMethod.of(index)) {
            case ORDERED -> entry(index, row, rowKey).key();
            case VECTOR ->
                    new VectorKeys(table, index)
                            .key(VectorKeys.Section.ENTRIES, referenceOf(rowKey));
            case RECORDS -> Buckets.keyOf(table, index, referenceOf(rowKey));
            case INVERTED -> throw Check.unreachable("a row has an entry for each term");
        };
    }

    /// The key of the row that an index entry stands for.
    public ByteSlice rowKeyOf(IndexDescriptor index, ByteSlice entryKey, ByteSlice entryValue) {
        return rowKeyOf(IndexMethod.of(index).referenceOf(this, index, entryKey, entryValue));
    }

    /// For an ordered index.
    ByteSlice referenceOf(IndexDescriptor index, ByteSlice entryKey, ByteSlice entryValue) {
        ByteSlice reference = readReference(index, new ByteReader(entryValue));
        if (reference.isEmpty()) {
            reference = entryKey.slice(endOfColumns(index, index.columnIds().size(), entryKey));
        }
        return reference;
    }

    /// Returns the offset at which the first columns end in a key of an ordered index.
    public int endOfColumns(IndexDescriptor index, int columns, ByteSlice key) {
        ByteReader in = readerAt(key, Buckets.columnsOffset(index));
        for (int i = 0; i < columns; i++) {
            KeyParts.skip(typeOf(index, i), index.orders().get(i), key, in);
        }
        return in.position();
    }

    /// Decodes the first column in a key of an ordered index.
    public @Nullable Object firstColumnOf(IndexDescriptor index, ByteSlice key) {
        ByteReader in = readerAt(key, Buckets.columnsOffset(index));
        return KeyParts.decode(typeOf(index, 0), index.orders().getFirst(), key, in);
    }

    /// Returns whether the key of an entry in an ordered index has a row's values in all columns
    /// that are no expressions.
    public boolean hasPlainColumnsOf(
            IndexDescriptor index, ByteSlice entryKey, @Nullable Object[] row) {
        ByteReader in = readerAt(entryKey, Buckets.columnsOffset(index));
        for (int i = 0; i < index.columnIds().size(); i++) {
            int position = positionById[index.columnIds().get(i)];
            if (table.columns().get(position).isHidden()) {
                KeyParts.skip(typeAt(position), index.orders().get(i), entryKey, in);
                continue;
            }
            ByteWriter part = new ByteWriter(32);
            KeyParts.encode(typeAt(position), index.orders().get(i), valueOf(index, i, row), part);
            if (part.length() > in.remaining()
                    || !in.getRaw(part.length()).equals(part.toSlice())) {
                return false;
            }
        }
        return true;
    }

    /// The reference in an entry's value, empty where the key has it; included columns follow.
    private static ByteSlice readReference(IndexDescriptor index, ByteReader in) {
        int version = in.remaining() == 0 ? 0 : in.getByte();
        return switch (version) {
            case PLAIN_ENTRY -> in.getRaw(in.remaining());
            case WIDE_ENTRY -> in.getBytes();
            default ->
                    throw new CorruptBytes(
                            "index " + index.name() + " has an entry of version " + version);
        };
    }

    /// Whether an entry of the index tells all that is read of a row.
    public boolean isCoveredBy(IndexDescriptor index) {
        for (int position = 0; position < wanted.length; position++) {
            if (wanted[position] && !isInEntry(index, position)) {
                return false;
            }
        }
        return !fetchesRows && index.offers(Capability.RETURN_COLUMNS);
    }

    /// A row with the values of the index's own columns alone: to be kept, for rows may be long.
    public @Nullable Object[] columnsOf(IndexDescriptor index, @Nullable Object[] row) {
        @Nullable Object[] indexed = new @Nullable Object[row.length];
        for (int position : table.positionsOf(index)) {
            indexed[position] = LazyValue.resolve(row[position]);
        }
        return indexed;
    }

    /// Whether an entry of the index tells the values of the index's own columns.
    public boolean tellsColumnsOf(IndexDescriptor index) {
        for (int columnId : index.columnIds()) {
            if (!isInEntry(index, positionById[columnId])) {
                return false;
            }
        }
        return index.offers(Capability.RETURN_COLUMNS);
    }

    /// Whether an entry of the index tells the values of these columns.
    public boolean areInEntry(IndexDescriptor index, BitSet positions) {
        for (int at = positions.nextSetBit(0); at >= 0; at = positions.nextSetBit(at + 1)) {
            if (!isInEntry(index, at)) {
                return false;
            }
        }
        return index.offers(Capability.RETURN_COLUMNS);
    }

    private boolean isInEntry(IndexDescriptor index, int position) {
        int columnId = table.columns().get(position).id();
        if (index.includedIds().contains(columnId)) {
            return true;
        }
        // The part that is decoded last decides.
        IndexDescriptor last =
                table.primary().columnIds().contains(columnId) ? table.primary() : index;
        int part = last.columnIds().lastIndexOf(columnId);
        return part >= 0 && KeyParts.isExact(typeAt(position), last.orders().get(part));
    }

    /// What is read of the row behind an entry of an index that covers it.
    public @Nullable Object[] decodeEntry(IndexDescriptor index, ByteSlice key, ByteSlice value) {
        return decodeEntryInto(index, key, value, new Object[types.length]);
    }

    /// As [#decodeInto], for an entry.
    public @Nullable Object[] decodeEntryInto(
            IndexDescriptor index, ByteSlice key, ByteSlice value, @Nullable Object[] row) {
        ByteReader inKey = readerAt(key, Buckets.columnsOffset(index));
        for (int i = 0; i < index.columnIds().size(); i++) {
            int position = positionById[index.columnIds().get(i)];
            if (wanted[position]) {
                row[position] =
                        KeyParts.decode(typeAt(position), index.orders().get(i), key, inKey);
            } else {
                KeyParts.skip(typeAt(position), index.orders().get(i), key, inKey);
            }
        }
        ByteReader inValue = new ByteReader(value);
        ByteSlice reference = readReference(index, inValue);
        decodeKeyInto(reference.isEmpty() ? inKey : new ByteReader(reference), row, null);
        decodeColumnsInto(inValue, Integer.MAX_VALUE, row, null);
        return counted(row, value);
    }

    /// Counts a large row, stored and decoded, as statement memory.
    private @Nullable Object[] counted(@Nullable Object[] row, ByteSlice stored) {
        if (hasMissing || stored.length() >= StatementMemory.LARGE_BYTES) {
            StatementMemory.need(stored.length() + ValueSize.ofRow(row));
        }
        return row;
    }

    /// The key prefix of an index whose first columns have these values. A hash-sharded index needs all of them.
    public ByteSlice prefix(IndexDescriptor index, @Nullable Object[] firstValues) {
        index.requireCurrent();
        Check.that(
                index.hashBuckets() == 0 || firstValues.length == index.columnIds().size(),
                "a bucket depends on all columns");
        ByteWriter out = Buckets.begin(table, index);
        for (int i = 0; i < firstValues.length; i++) {
            Object value = LazyValue.resolve(firstValues[i]);
            KeyParts.countSearchFor(value);
            KeyParts.encode(typeOf(index, i), index.orders().get(i), value, out);
        }
        Buckets.assign(index, out);
        return out.toSlice();
    }

    /// The type of an index's column, counted from 0.
    public SqlType typeOf(IndexDescriptor index, int column) {
        return typeAt(positionById[index.columnIds().get(column)]);
    }

    private static ByteReader readerAt(ByteSlice key, int offset) {
        ByteReader in = new ByteReader(key);
        in.skip(offset);
        return in;
    }

    /// @param in the key behind its prefix
    private void decodeKeyInto(ByteReader in, @Nullable Object[] row, boolean @Nullable [] seen) {
        for (int i = 0; i < keyColumnsRead; i++) {
            int position = primaryPositions[i];
            Object value = KeyParts.decodeAscending(typeAt(position), primaryOrders[i], in);
            if (wanted[position]) {
                row[position] = value;
            }
            if (seen != null) {
                seen[position] = true;
            }
        }
    }

    /// Stops once it has found `count` wanted columns.
    private void decodeColumnsInto(
            ByteReader in, int count, @Nullable Object[] row, boolean @Nullable [] seen) {
        for (int left = count; left > 0 && in.remaining() > 0; ) {
            int tag = in.getVarInt();
            int columnId = tag >>> 1;
            boolean isNull = (tag & 1) != 0;
            int position = columnId < positionById.length ? positionById[columnId] : -1;
            int length = isNull ? 0 : in.getCount();
            if (position < 0 || !wanted[position]) {
                in.skip(length);
                continue;
            }
            ByteSlice bytes = in.getRaw(length);
            row[position] = isNull ? null : ValueEncoding.decode(typeAt(position), bytes);
            left -= storedInValue[position] ? 1 : 0;
            if (seen != null) {
                seen[position] = true;
            }
        }
    }

    /// NULL is written only where its absence would mean something else.
    ///
    /// @param longValues null if the value must stand in the row
    private void writeColumn(
            int position,
            @Nullable Object value,
            @Nullable LongValueWriter longValues,
            ByteWriter out,
            ByteWriter scratch) {
        ColumnDescriptor column = table.columns().get(position);
        if (value == null) {
            if (column.missing() != null) {
                out.putVarInt(column.id() << 1 | 1);
            }
            return;
        }
        if (longValues != null && value instanceof LongValue stored) {
            longValues.add(column.id(), stored);
            return;
        }
        scratch.clear();
        if (value instanceof LongValue stored) {
            scratch.putRaw(stored.encoded());
        } else {
            ValueEncoding.encode(column.type(), value, scratch);
        }
        if (longValues != null && longValues.isLong(scratch.length())) {
            longValues.add(column.id(), scratch.intoSlice());
            scratch.reset(32);
            return;
        }
        out.putVarInt(column.id() << 1);
        out.putVarInt(scratch.length());
        out.putRaw(scratch.backingArray(), 0, scratch.length());
    }

    private SqlType typeAt(int position) {
        return types[position];
    }
}
