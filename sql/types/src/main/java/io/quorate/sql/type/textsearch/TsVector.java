package io.quorate.sql.type.textsearch;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TextSearchTypes;
import io.quorate.sql.type.TypedValue;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.textsearch.TsQuery.Term;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A value of `tsvector`: distinct lexemes in the order of their UTF-8 bytes, each with ascending [Positions] or none.
/// Immutable. It keeps its binary form, so that reading a row makes no object per lexeme.
public final class TsVector implements Occurrences, TypedValue, ValueSize.Sized {
    public static final int LEXEME_BYTES_MAX = 2047;

    /// The limit of [#dataBytes].
    public static final int DATA_BYTES_MAX = (1 << 20) - 1;

    /// For each lexeme its bytes, a zero, the number of positions and the positions, of 16 bits each.
    private final byte[] entries;

    /// For each lexeme where it starts and ends in `entries`.
    private final int[] bounds;

    private final int dataBytes;

    private TsVector(byte[] entries, int[] bounds, int dataBytes) {
        this.entries = entries;
        this.bounds = bounds;
        this.dataBytes = dataBytes;
    }

    /// Takes over the entries of a binary form that was written here.
    static TsVector ofEntries(int size, byte[] entries) {
        if (size < 0 || size > entries.length) {
            throw new CorruptBytes("a tsvector has " + size + " lexemes");
        }
        int[] bounds = new int[2 * size];
        long dataBytes = 0;
        int at = 0;
        for (int i = 0; i < bounds.length; i += 2) {
            bounds[i] = at;
            while (at < entries.length && entries[at] != 0) {
                at++;
            }
            if (at + 3 > entries.length) {
                throw new CorruptBytes("a tsvector ends in a lexeme");
            }
            bounds[i + 1] = at;
            int count = shortAt(entries, at + 1);
            dataBytes = withEntry(dataBytes, at - bounds[i], count);
            at += 3 + 2 * count;
        }
        if (at != entries.length) {
            throw new CorruptBytes("a tsvector has " + entries.length + " bytes, not " + at);
        }
        return new TsVector(entries, bounds, (int) dataBytes);
    }

    /// The number of lexemes.
    public int size() {
        return bounds.length / 2;
    }

    public String lexeme(int index) {
        return new String(entries, start(index), end(index) - start(index), StandardCharsets.UTF_8);
    }

    public ByteSlice lexemeBytes(int index) {
        return ByteSlice.wrap(entries, start(index), end(index) - start(index));
    }

    public int positionCount(int index) {
        return shortAt(entries, end(index) + 1);
    }

    /// The packed position number `n` of a lexeme.
    public int packedPosition(int index, int n) {
        return shortAt(entries, end(index) + 3 + 2 * n);
    }

    /// A new array of the packed positions of a lexeme.
    public int[] packedPositions(int index) {
        int[] packed = new int[positionCount(index)];
        for (int n = 0; n < packed.length; n++) {
            packed[n] = packedPosition(index, n);
        }
        return packed;
    }

    /// The index of the first lexeme that is not below the given one. Those that match a term follow from there.
    public int ceiling(ByteSlice lexeme) {
        int low = 0;
        int high = size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (lexemeBytes(middle).compareTo(lexeme) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /// Whether there is a lexeme at the index, and the term names it. Weights do not count.
    public boolean isNamedBy(int index, Term term) {
        return index < size() && term.names(lexemeBytes(index));
    }

    /// A lexeme without positions has every weight.
    @Override
    public boolean contains(Term term) {
        for (int i = ceiling(term.lexeme()); isNamedBy(i, term); i++) {
            int count = positionCount(i);
            if (count == 0) {
                return true;
            }
            for (int n = 0; n < count; n++) {
                if (term.accepts(Positions.weight(packedPosition(i, n)))) {
                    return true;
                }
            }
        }
        return false;
    }

    @Override
    public int @Nullable [] positions(Term term) {
        int first = ceiling(term.lexeme());
        int total = 0;
        int after = first;
        for (; isNamedBy(after, term); after++) {
            if (positionCount(after) == 0) {
                return null;
            }
            total += positionCount(after);
        }
        int[] found = new int[total];
        int count = 0;
        for (int i = first; i < after; i++) {
            for (int n = 0; n < positionCount(i); n++) {
                int packed = packedPosition(i, n);
                if (term.accepts(Positions.weight(packed))) {
                    found[count++] = Positions.position(packed);
                }
            }
        }
        return after - first > 1
                ? Arrays.stream(found, 0, count).sorted().distinct().toArray()
                : Arrays.copyOf(found, count);
    }

    /// The size that PostgreSQL counts for lexemes and positions. It decides the limit and the order of values.
    int dataBytes() {
        return dataBytes;
    }

    void writeEntries(ByteWriter out) {
        out.putRaw(entries);
    }

    @Override
    public SqlType type() {
        return TextSearchTypes.TSVECTOR;
    }

    @Override
    public long heapBytes() {
        return 64 + entries.length + 4L * bounds.length;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TsVector vector && Arrays.equals(entries, vector.entries);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(entries);
    }

    @Override
    public String toString() {
        return TsVectorText.format(this);
    }

    private int start(int index) {
        return bounds[2 * index];
    }

    private int end(int index) {
        return bounds[2 * index + 1];
    }

    /// [#dataBytes] after one more lexeme. Its positions and their number are aligned to two bytes.
    private static long withEntry(long dataBytes, int lexemeBytes, int positions) {
        long bytes = dataBytes + lexemeBytes;
        return positions == 0 ? bytes : bytes + bytes % 2 + 2 + 2L * positions;
    }

    private static int shortAt(byte[] entries, int offset) {
        return (entries[offset] & 0xff) << 8 | entries[offset + 1] & 0xff;
    }

    static void checkLexemeBytes(int bytes) {
        if (bytes > LEXEME_BYTES_MAX) {
            throw new QuorateException(
                    ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                    "word is too long (" + bytes + " bytes, max " + LEXEME_BYTES_MAX + " bytes)");
        }
    }

    static void checkDataBytes(long bytes) {
        if (bytes > DATA_BYTES_MAX) {
            throw new QuorateException(
                    ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                    "string is too long for tsvector ("
                            + bytes
                            + " bytes, max "
                            + DATA_BYTES_MAX
                            + " bytes)");
        }
    }

    /// Makes a vector of lexemes that come in order. [TsVectorBuilder] takes them in any.
    public static final class Appender {
        private final ByteWriter entries = new ByteWriter();
        private int[] bounds = new int[32];
        private int used;
        private long dataBytes;

        /// @param packed ascending by position, and at most [Positions#COUNT_MAX]
        public void append(ByteSlice lexeme, int[] packed) {
            checkLexemeBytes(lexeme.length());
            dataBytes = withEntry(dataBytes, lexeme.length(), packed.length);
            if (dataBytes > DATA_BYTES_MAX) {
                // Only the size is still needed, for the error of finish().
                return;
            }
            if (used == bounds.length) {
                bounds = Arrays.copyOf(bounds, 2 * used);
            }
            bounds[used++] = entries.length();
            entries.putRaw(lexeme);
            bounds[used++] = entries.length();
            entries.putByte(0);
            entries.putShort(packed.length);
            for (int each : packed) {
                entries.putShort(each);
            }
        }

        /// 54000 if the vector is too large.
        public TsVector finish() {
            checkDataBytes(dataBytes);
            return new TsVector(
                    entries.toByteArray(), Arrays.copyOf(bounds, used), (int) dataBytes);
        }
    }
}
