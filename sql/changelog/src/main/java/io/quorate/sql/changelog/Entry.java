package io.quorate.sql.changelog;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One item of a transaction's changes. A row has a value for each column of the table's last [Described] layout: its
/// length plus one, or 0 for NULL, and its bytes. An old row has NULL outside the replica identity.
public sealed interface Entry {
    /// @param layout an encoded [Layout]
    record Described(long table, ByteSlice layout) implements Entry {}

    record Insert(long table, ByteSlice row) implements Entry {}

    /// @param oldRow null if the replica identity is an index whose values stay
    /// @param kept the positions of the long values that stay, for which `row` has NULL. Empty if an
    ///     old row is logged, unless that has all columns
    record Update(long table, @Nullable ByteSlice oldRow, ByteSlice row, BitSet kept)
            implements Entry {}

    record Delete(long table, ByteSlice oldRow) implements Entry {}

    record Truncate(List<Long> tables, boolean cascades, boolean restartsIdentity)
            implements Entry {}

    /// Of `pg_logical_emit_message`. One that is not transactional is the only entry of its transaction.
    record Message(boolean isTransactional, String prefix, ByteSlice content) implements Entry {}

    /// Returns the bytes of the entry's rows or content, which are nearly all of a large entry.
    default long payloadBytes() {
        return switch (this) {
            case Message message -> message.content().length();
            case Described described -> described.layout().length();
            case Insert insert -> insert.row().length();
            case Delete delete -> delete.oldRow().length();
            case Update(long _, ByteSlice oldRow, ByteSlice row, BitSet _) ->
                    (long) row.length() + (oldRow == null ? 0 : oldRow.length());
            case Truncate _ -> 0;
        };
    }

    default void write(ByteWriter out) {
        switch (this) {
            case Message(boolean isTransactional, String prefix, ByteSlice content) -> {
                out.putByte('M');
                out.putBoolean(isTransactional);
                out.putString(prefix);
                out.putBytes(content);
            }
            case Described(long table, ByteSlice layout) -> write('L', table, layout, out);
            case Insert(long table, ByteSlice row) -> write('I', table, row, out);
            case Delete(long table, ByteSlice oldRow) -> write('D', table, oldRow, out);
            case Update update -> {
                ByteSlice oldRow = update.oldRow();
                boolean keeps = !update.kept().isEmpty();
                write(keeps ? 'P' : oldRow == null ? 'U' : 'K', update.table(), update.row(), out);
                if (keeps) {
                    out.putBytes(ByteSlice.wrap(update.kept().toByteArray()));
                    out.putBoolean(oldRow != null);
                }
                if (oldRow != null) {
                    out.putBytes(oldRow);
                }
            }
            case Truncate(List<Long> tables, boolean cascades, boolean restartsIdentity) -> {
                out.putByte('T');
                out.putVarInt(tables.size());
                tables.forEach(out::putVarLong);
                out.putBoolean(cascades);
                out.putBoolean(restartsIdentity);
            }
        }
    }

    private static void write(char kind, long table, ByteSlice bytes, ByteWriter out) {
        out.putByte(kind);
        out.putVarLong(table);
        out.putBytes(bytes);
    }

    static Entry read(ByteReader in) {
        int kind = in.getByte();
        if (kind == 'M') {
            return new Message(in.getBoolean(), in.getString(), in.getBytes());
        }
        if (kind == 'T') {
            List<Long> tables = new ArrayList<>();
            for (int left = in.getCount(); left > 0; left--) {
                tables.add(in.getVarLong());
            }
            return new Truncate(tables, in.getBoolean(), in.getBoolean());
        }
        long table = in.getVarLong();
        ByteSlice bytes = in.getBytes();
        return switch (kind) {
            case 'L' -> new Described(table, bytes);
            case 'I' -> new Insert(table, bytes);
            case 'D' -> new Delete(table, bytes);
            case 'U' -> new Update(table, null, bytes, new BitSet(0));
            case 'K' -> new Update(table, in.getBytes(), bytes, new BitSet(0));
            case 'P' -> {
                BitSet kept = BitSet.valueOf(in.getBytes().asByteBuffer());
                yield new Update(table, in.getBoolean() ? in.getBytes() : null, bytes, kept);
            }
            default -> throw new CorruptBytes("a logged change of kind " + kind);
        };
    }

    /// The values of a row, with null for NULL.
    static List<@Nullable ByteSlice> valuesOf(ByteSlice row) {
        List<@Nullable ByteSlice> values = new ArrayList<>();
        ByteReader in = new ByteReader(row);
        while (in.remaining() > 0) {
            int length = in.getVarInt();
            values.add(length == 0 ? null : in.getRaw(length - 1));
        }
        return values;
    }
}
