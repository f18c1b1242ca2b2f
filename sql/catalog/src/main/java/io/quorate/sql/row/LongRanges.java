package io.quorate.sql.row;

import static io.quorate.sql.row.LongPieces.PIECE_BYTES;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.type.ValueSize;
import java.util.List;
import java.util.function.Consumer;

/// Reads a range of a long value from its pieces, without holding the rest of the value.
public final class LongRanges {
    private static final int CHARACTER_BYTES_MAX = 4;

    private final LongValue value;
    private final List<ByteSlice> keys;
    private final ByteWriter out;

    /// The number of the piece that is read next.
    private int nextPiece;

    /// The characters that begin in the bytes so far.
    private long characters;

    private LongRanges(LongValue value, int firstPiece, ByteWriter out) {
        this.value = value;
        this.out = out;
        keys = value.pieceKeys();
        nextPiece = firstPiece;
    }

    /// Reads up to `count` bytes behind the first `skipped`, from the pieces that hold them.
    public static ByteSlice bytes(LongValue value, long skipped, long count) {
        int from = (int) Math.min(skipped, value.length());
        int to = (int) Math.min(from + count, value.length());
        if (from == to) {
            return ByteSlice.EMPTY;
        }
        ValueSize.check(to - from);
        LongRanges range = new LongRanges(value, from / PIECE_BYTES, new ByteWriter(to - from));
        range.readUntil(Math.ceilDiv(to, PIECE_BYTES), piece -> range.keepBytes(piece, from, to));
        return range.out.intoSlice();
    }

    /// Reads up to `count` characters of a text behind the first `skipped`. Characters differ in
    /// length, so this reads all pieces up to the range's last.
    public static String text(LongValue value, long skipped, long count) {
        if (count == 0 || skipped >= value.length()) {
            return "";
        }
        ValueSize.check(Math.min(CHARACTER_BYTES_MAX * count, value.length() - skipped));
        LongRanges range = new LongRanges(value, 0, new ByteWriter());
        long end = skipped + count;
        // Only the first byte of the next character shows that the last one is complete.
        while (range.characters <= end && range.nextPiece < range.keys.size()) {
            long surelyNeeded = (end - range.characters) / PIECE_BYTES + 1;
            range.readUntil(
                    (int) Math.min(range.nextPiece + surelyNeeded, range.keys.size()),
                    piece -> range.keepCharacters(piece, skipped, end));
        }
        return range.out.intoSlice().toUtf8();
    }

    private void readUntil(int endPiece, Consumer<ByteSlice> action) {
        value.reader()
                .forEachPiece(
                        keys.subList(nextPiece, endPiece),
                        (_, stored) -> {
                            ByteSlice piece = LongPieces.unpack(stored);
                            if (piece.length()
                                    != Math.min(PIECE_BYTES, value.length() - pieceStart())) {
                                throw new CorruptBytes("a long value has the wrong length");
                            }
                            value.reader().countRange(value, piece.length());
                            action.accept(piece);
                            nextPiece++;
                        });
    }

    private int pieceStart() {
        return nextPiece * PIECE_BYTES;
    }

    private void keepBytes(ByteSlice piece, int from, int to) {
        int start = pieceStart();
        out.putRaw(piece.slice(Math.max(0, from - start), Math.min(piece.length(), to - start)));
    }

    private void keepCharacters(ByteSlice piece, long skipped, long end) {
        int from = passCharacters(piece, 0, skipped);
        int to = passCharacters(piece, from, end);
        out.putRaw(piece.slice(from, to));
        if (to < piece.length()) {
            characters++;
        }
    }

    /// Counts characters from an index on, up to number `last`. Returns the index behind that one.
    private int passCharacters(ByteSlice piece, int from, long last) {
        int index = from;
        for (; index < piece.length() && characters <= last; index++) {
            if ((piece.get(index) & 0xc0) != 0x80) {
                if (characters == last) {
                    break;
                }
                characters++;
            }
        }
        return index;
    }
}
