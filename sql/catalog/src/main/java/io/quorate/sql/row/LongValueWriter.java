package io.quorate.sql.row;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Env;
import io.quorate.common.env.Shortcut;
import io.quorate.sql.type.ValueCompression;
import io.quorate.sql.type.ValueSize;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// Collects the long values of one row while it is [encoded][TableRows#rowValue], and then makes their
/// pieces. It is reused from row to row, by one thread.
public final class LongValueWriter {
    /// The threshold at which every value stays in its row.
    public static final int NEVER = Integer.MAX_VALUE;

    /// The threshold of simulations, which gives the short values of their generators pieces.
    private static final int TINY_BYTES_MIN = 2;

    private final int bytesMin;
    private final List<LongReference> references = new ArrayList<>(0);

    /// For each reference, the value's encoding or the [LongValue] that has it.
    private final List<Object> contents = new ArrayList<>(0);

    /// @param bytesMin the length of the shortest encoding that gets keys of its own
    public LongValueWriter(int bytesMin) {
        this.bytesMin = bytesMin;
    }

    /// Returns the threshold for the rows that are written now.
    public static int bytesMin(Env env) {
        return env.allows(Shortcut.INLINE_VALUES)
                ? ValueCompression.LONG_BYTES_MIN
                : TINY_BYTES_MIN;
    }

    /// Returns the references of the row that was encoded last.
    public List<LongReference> references() {
        return references;
    }

    /// Passes on the pieces of the row's values in the order of their keys.
    ///
    /// @param stored the references of the version that the row replaces under the same key. Their
    ///     pieces are left out
    public void writePieces(
            ByteSlice rowKey, List<LongReference> stored, BiConsumer<ByteSlice, ByteSlice> sink) {
        SortedMap<ByteSlice, Integer> added = new TreeMap<>();
        for (int i = 0; i < references.size(); i++) {
            added.put(references.get(i).hash(), i);
        }
        stored.forEach(each -> added.remove(each.hash()));
        for (int index : added.values()) {
            List<ByteSlice> keys = LongPieces.keysOf(rowKey, references.get(index));
            if (contents.get(index) instanceof LongValue value) {
                Iterator<ByteSlice> next = keys.iterator();
                value.reader()
                        .forEachPiece(
                                value.pieceKeys(), (_, piece) -> sink.accept(next.next(), piece));
            } else {
                for (int i = 0; i < keys.size(); i++) {
                    sink.accept(keys.get(i), LongPieces.pack((ByteSlice) contents.get(index), i));
                }
            }
        }
        contents.clear();
    }

    void beginRow() {
        if (!references.isEmpty()) {
            references.clear();
            contents.clear();
        }
    }

    boolean isLong(int length) {
        return length >= bytesMin;
    }

    /// Adds a value by its encoding. Throws 54000 if it is too long.
    void add(int columnId, ByteSlice encoded) {
        ValueSize.check(encoded.length());
        references.add(
                new LongReference(columnId, encoded.length(), LongReference.hashOf(encoded)));
        contents.add(encoded);
    }

    /// Adds a stored value without reading it.
    void add(int columnId, LongValue value) {
        references.add(new LongReference(columnId, value.reference().length(), value.hash()));
        contents.add(value);
    }
}
