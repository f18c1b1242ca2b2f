package io.quorate.sql.row;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.catalog.part.VersionColumn;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.encoding.KeyEncoding;
import io.quorate.sql.type.encoding.ValueEncoding;
import io.quorate.sql.vector.Column;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// Puts stored rows into columns, some columns of a table only. For one thread.
public final class RowColumns {
    private static final int LONG_KEY_BYTES = 256;

    private final SqlType[] keyTypes;

    /// By the column's place in the key: where it goes, -1 for nowhere.
    private final int[] ofKey;

    /// By the column's id, as `ofKey`.
    private final int[] ofValue;

    /// Where the system columns go.
    private final Map<VersionColumn, Column> derived = new EnumMap<>(VersionColumn.class);

    private final int[] storedAt;
    private final ColumnSource.Stored[] missing;
    private final int[] missingAt;
    private final int defaultBytes;
    private final Column[] columns;

    /// Which columns the current row had. Kept only where others have a value for older rows.
    private final boolean[] seen;

    private LongValueReader longValues = LongValueReader.none();

    /// @param keyTypes of the key's first columns, up to the last one that is read
    public RowColumns(List<SqlType> keyTypes, List<ColumnSource> sources, int capacity) {
        this.keyTypes = keyTypes.toArray(SqlType[]::new);
        ofKey = new int[keyTypes.size()];
        Arrays.fill(ofKey, -1);
        int idMax = -1;
        for (ColumnSource source : sources) {
            if (source instanceof ColumnSource.Stored stored) {
                idMax = Math.max(idMax, stored.columnId());
            }
        }
        ofValue = new int[idMax + 1];
        Arrays.fill(ofValue, -1);
        columns = new Column[sources.size()];

        int[] withMissing = new int[columns.length];
        int missingCount = 0;
        for (int i = 0; i < columns.length; i++) {
            columns[i] = new Column(sources.get(i).type(), capacity);
            switch (sources.get(i)) {
                case ColumnSource.Key key -> ofKey[key.position()] = i;
                case ColumnSource.Derived(VersionColumn column) -> derived.put(column, columns[i]);
                case ColumnSource.Stored value -> {
                    ofValue[value.columnId()] = i;

                    if (value.missing() != null) {
                        withMissing[missingCount++] = i;
                    }
                }
            }
        }
        storedAt = Arrays.stream(ofValue).filter(target -> target >= 0).toArray();
        missingAt = Arrays.copyOf(withMissing, missingCount);
        missing =
                Arrays.stream(missingAt)
                        .mapToObj(i -> (ColumnSource.Stored) sources.get(i))
                        .toArray(ColumnSource.Stored[]::new);
        seen = new boolean[columns.length];
        defaultBytes =
                Arrays.stream(missing)
                        .map(ColumnSource.Stored::missing)
                        .mapToInt(older -> older == null ? 0 : older.length())
                        .sum();
    }

    /// The stored size of what [#set] may decode: the value, a long key, and the defaults of columns that are younger than
    /// the row.
    public int bytesOf(ByteSlice key, ByteSlice value) {
        return value.length() + defaultBytes + (key.length() < LONG_KEY_BYTES ? 0 : key.length());
    }

    /// Returns the length of the long values that [#set] would put into the columns. They are read when
    /// a column is asked for them.
    public long longBytesOf(ByteSlice value) {
        long bytes = 0;
        if (storedAt.length > 0 && LongReference.areIn(value)) {
            for (LongReference reference : LongReference.allIn(value)) {
                bytes += targetOf(reference.columnId()) < 0 ? 0 : reference.length();
            }
        }
        return bytes;
    }

    public void readLongValuesWith(LongValueReader reader) {
        longValues = reader;
    }

    private int targetOf(int columnId) {
        return columnId < ofValue.length ? ofValue[columnId] : -1;
    }

    public Column[] columns() {
        return columns;
    }

    /// Makes a row of the columns from a key and value of the primary index, or from the key of an index entry.
    public void set(int row, ByteSlice key, ByteSlice value) {
        if (keyTypes.length > 0) {
            setFromKey(row, key);
        }
        if (storedAt.length > 0) {
            setFromValue(row, key, value);
        }
        if (!derived.isEmpty()) {
            derived.forEach(
                    (system, column) -> column.set(row, RowVersions.valueOf(system, key, value)));
        }
    }

    private void setFromKey(int row, ByteSlice key) {
        ByteReader in = new ByteReader(Keys.withoutPrefix(key));
        for (int i = 0; i < keyTypes.length; i++) {
            if (keyTypes[i].sameTypeAs(KeyParts.SORT_KEY)) {
                KeyParts.skipSortKey(in);
                continue;
            }
            Object part = KeyEncoding.decode(keyTypes[i], in);
            if (ofKey[i] >= 0) {
                columns[ofKey[i]].set(row, part);
            }
        }
    }

    private void setFromValue(int row, ByteSlice key, ByteSlice value) {
        for (int target : storedAt) {
            columns[target].setNull(row);
            seen[target] = false;
        }
        ByteReader in = new ByteReader(value);
        int version = in.getByte();
        if (version == LongReference.ROW_VERSION) {
            setLongValues(row, key, LongReference.readAll(in));
        } else if (version != TableRows.ROW_VERSION) {
            throw new CorruptBytes("a row of version " + version);
        }
        int left = storedAt.length;
        while (left > 0 && in.remaining() > 0) {
            int tag = in.getVarInt();
            int columnId = tag >>> 1;
            int target = targetOf(columnId);
            if ((tag & 1) == 0) {
                int length = in.getCount();
                if (target < 0) {
                    in.skip(length);
                } else {
                    int end = in.position() + length;
                    setValue(columns[target], row, value, in, length);
                    if (in.position() != end) {
                        throw new CorruptBytes(
                                "a value of column " + columnId + " has the wrong length");
                    }
                }
            }
            if (target >= 0) {
                seen[target] = true;
                left--;
            }
        }
        for (int i = 0; i < missing.length; i++) {
            ByteSlice older = missing[i].missing();
            if (!seen[missingAt[i]] && older != null) {
                setValue(columns[missingAt[i]], row, older, new ByteReader(older), older.length());
            }
        }
    }

    private void setLongValues(int row, ByteSlice key, List<LongReference> references) {
        // A copy does not keep the row's page alive.
        ByteSlice rowKey = ByteSlice.wrap(key.toByteArray());
        for (int i = 0; i < references.size(); i++) {
            int target = targetOf(references.get(i).columnId());
            if (target >= 0) {
                Column column = columns[target];
                column.set(row, new LongValue(longValues, rowKey, references, i, column.type()));
                seen[target] = true;
            }
        }
    }

    private static void setValue(
            Column column, int row, ByteSlice value, ByteReader in, int length) {
        if (!column.isNumber()) {
            column.setEncoded(row, value, in.position(), in.position() + length);
            in.skip(length);
        } else if (column.type().kind() != TypeKind.BOOL) {
            column.setNumber(row, ValueEncoding.readNumber(in));
        } else {
            column.setNumber(row, in.getBoolean() ? 1 : 0);
        }
    }
}
