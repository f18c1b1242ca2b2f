package io.quorate.sql.row;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.catalog.part.VersionColumn;
import io.quorate.sql.type.Types;
import io.quorate.sql.type.value.Tids;

/// Tells the versions of a row apart. A row's value ends with its writer's `xid`, as a column with the number 0.
public final class RowVersions {
    /// In place of a writer, in a row that records none.
    public static final long NO_WRITER = 0;

    private static final int WRITER_TAG = 0;

    private RowVersions() {}

    /// The value of a system column in a stored row.
    static Object valueOf(VersionColumn column, ByteSlice key, ByteSlice value) {
        return switch (column) {
            case CTID -> Tids.ofRow(key, value);
            case XMIN -> writerOf(value);
        };
    }

    static void appendWriter(long xid, ByteWriter out) {
        out.putVarInt(WRITER_TAG);
        out.putVarInt(Integer.BYTES);
        out.putInt((int) xid);
    }

    /// The value with another writer, if it has one.
    public static ByteSlice replaceWriter(ByteSlice value, long xid) {
        ByteSlice columns = withoutWriter(value);
        if (columns.length() == value.length()) {
            return value;
        }
        ByteWriter out = new ByteWriter(value.length());
        out.putRaw(columns);
        appendWriter(xid, out);
        return out.intoSlice();
    }

    private static ByteSlice withoutWriter(ByteSlice value) {
        return value.slice(0, columnsEnd(value));
    }

    /// Older releases stored some rows without a writer. A checksum stands in, which changes with the row's values.
    public static long writerOf(ByteSlice value) {
        return columnsEnd(value) == value.length()
                ? Types.normalXid(Tids.checksum(value))
                : Integer.toUnsignedLong(
                        new ByteReader(value.slice(value.length() - Integer.BYTES)).getInt());
    }

    private static int columnsEnd(ByteSlice value) {
        ByteReader in = new ByteReader(value);
        if (in.getByte() == LongReference.ROW_VERSION) {
            var _ = LongReference.readAll(in);
        }
        while (in.remaining() > 0) {
            int start = in.position();
            int tag = in.getVarInt();
            if (tag == WRITER_TAG) {
                return start;
            }
            in.skip((tag & 1) == 0 ? in.getCount() : 0);
        }
        return value.length();
    }
}
