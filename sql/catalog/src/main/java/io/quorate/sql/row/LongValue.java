package io.quorate.sql.row;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.type.LazyValue;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueCompression;
import io.quorate.sql.type.encoding.ValueEncoding;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A long value of a stored row that is not read yet. For the thread of its reader.
public final class LongValue extends LazyValue {
    private static final int HEAP_BYTES = 160;

    private final LongValueReader reader;
    private final ByteSlice rowKey;
    private final List<LongReference> ofRow;
    private final int index;
    private final SqlType type;

    /// @param ofRow all references of the row's version
    /// @param index of this value among them
    public LongValue(
            LongValueReader reader,
            ByteSlice rowKey,
            List<LongReference> ofRow,
            int index,
            SqlType type) {
        this.reader = reader;
        this.rowKey = rowKey;
        this.ofRow = ofRow;
        this.index = index;
        this.type = type;
    }

    /// Reads a value that [#writeReference] wrote. It keeps no bytes of the input alive.
    public static LongValue readReference(ByteReader in, LongValueReader reader, SqlType type) {
        return new LongValue(
                reader,
                ByteSlice.wrap(in.getBytes().toByteArray()),
                LongReference.readAll(in),
                in.getVarInt(),
                type);
    }

    /// Writes the row's key, its references, and the index of this value among them.
    public void writeReference(ByteWriter out) {
        out.putBytes(rowKey);
        LongReference.writeAll(ofRow, out);
        out.putVarInt(index);
    }

    /// Returns whether two values of a column are the same object, or have the same stored encoding
    /// while one is a long value. Reads no long value.
    public static boolean areSame(@Nullable Object one, @Nullable Object other) {
        if (one == other) {
            return true;
        }
        return one instanceof LongValue first
                ? first.isSame(other)
                : other instanceof LongValue second && second.isSame(one);
    }

    private boolean isSame(@Nullable Object other) {
        if (other == null || other instanceof LongValue) {
            return other instanceof LongValue that && hash().equals(that.hash());
        }
        ByteWriter out = new ByteWriter();
        ValueEncoding.encode(type, other, out);
        return out.length() == reference().length()
                && hash().equals(LongReference.hashOf(out.intoSlice()));
    }

    @Override
    public Object get() {
        return reader.value(this);
    }

    @Override
    public ByteSlice encoded() {
        return reader.encoded(this);
    }

    @Override
    public ByteSlice hash() {
        return reference().hash();
    }

    @Override
    public long heapBytes() {
        return HEAP_BYTES + (long) rowKey.length();
    }

    public LongValueReader reader() {
        return reader;
    }

    public ByteSlice rowKey() {
        return rowKey;
    }

    public List<LongReference> ofRow() {
        return ofRow;
    }

    /// Returns the length of the value's encoding.
    public int length() {
        return reference().length();
    }

    /// Returns whether a [range][LongRanges] is likely to cost less than the whole value. That ends
    /// once the ranges of one value have cost as much, since its reader keeps a whole value.
    public boolean isWorthRange() {
        return !isOnePiece() && reader.isWorthRange(this);
    }

    /// Returns about how many bytes a read of all pieces holds, with their keys.
    public long fetchedBytes() {
        return LongPieces.fetchedBytes(rowKey, reference());
    }

    /// Returns whether the row's key is so long that the reference takes more room than the value.
    boolean isShorterThanKey() {
        return Math.max(length(), ValueCompression.LONG_BYTES_MIN) < rowKey.length();
    }

    boolean isOnePiece() {
        return length() <= LongPieces.PIECE_BYTES;
    }

    public SqlType type() {
        return type;
    }

    LongReference reference() {
        return ofRow.get(index);
    }

    List<ByteSlice> pieceKeys() {
        return LongPieces.keysOf(rowKey, reference());
    }
}
