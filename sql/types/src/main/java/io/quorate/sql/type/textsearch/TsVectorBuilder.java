package io.quorate.sql.type.textsearch;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.type.ValueSize;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/// Collects lexemes and positions in any order. A position that is given twice gets the higher weight. Lexemes and
/// vectors over the limits of [TsVector] fail with 54000.
public final class TsVectorBuilder {
    private static final int[] NONE = {};
    private static final int COUNTED_EVERY = 4096;

    private final int positionsMax;
    private final Map<String, Entry> entries = new HashMap<>();
    private long lexemeBytes;

    public TsVectorBuilder() {
        this(Positions.COUNT_MAX);
    }

    /// @param positionsMax how many of its lowest positions a lexeme keeps
    public TsVectorBuilder(int positionsMax) {
        this.positionsMax = positionsMax;
    }

    /// Adds a lexeme, which must not be empty, without a position.
    public void add(String lexeme) {
        entry(lexeme);
    }

    /// @param position from 1; those above [Positions#MAX] become that
    /// @param weight 0 for D up to 3 for A
    public void add(String lexeme, int position, int weight) {
        entry(lexeme).add(Positions.pack(position, weight), positionsMax);
    }

    public TsVector build() {
        Entry[] sorted = entries.values().toArray(new Entry[0]);
        Arrays.sort(sorted, TsVectorBuilder::compare);
        TsVector.Appender out = new TsVector.Appender();
        for (Entry entry : sorted) {
            out.append(
                    entry.lexeme,
                    entry.count == entry.packed.length
                            ? entry.packed
                            : Arrays.copyOf(entry.packed, entry.count));
        }
        return out.finish();
    }

    private static int compare(Entry one, Entry other) {
        return one.head == other.head
                ? one.lexeme.compareTo(other.lexeme)
                : Integer.compareUnsigned(one.head, other.head);
    }

    private Entry entry(String lexeme) {
        Cancellation.step();
        Entry entry = entries.get(lexeme);
        if (entry == null) {
            entry = new Entry(ByteSlice.utf8(lexeme));
            TsVector.checkLexemeBytes(entry.lexeme.length());
            lexemeBytes += entry.lexeme.length();
            TsVector.checkDataBytes(lexemeBytes);
            entries.put(lexeme, entry);
            if (entries.size() % COUNTED_EVERY == 0) {
                ValueSize.checkElements(3L * entries.size());
            }
        }
        return entry;
    }

    private static final class Entry {
        final ByteSlice lexeme;

        /// The lexeme's first four bytes, filled with zeros. They decide most comparisons.
        final int head;

        /// Ascending by position.
        int[] packed = NONE;

        int count;

        Entry(ByteSlice lexeme) {
            this.lexeme = lexeme;
            int first = 0;
            for (int i = 0; i < Integer.BYTES; i++) {
                first = first << Byte.SIZE | (i < lexeme.length() ? lexeme.get(i) & 0xff : 0);
            }
            head = first;
        }

        void add(int added, int countMax) {
            int position = Positions.position(added);
            int at = count;
            while (at > 0 && Positions.position(packed[at - 1]) > position) {
                at--;
            }
            if (at > 0 && Positions.position(packed[at - 1]) == position) {
                packed[at - 1] = Math.max(packed[at - 1], added);
            } else if (at < countMax) {
                count = Math.min(count + 1, countMax);
                if (count > packed.length) {
                    packed = Arrays.copyOf(packed, 2 * count - 1);
                }
                System.arraycopy(packed, at, packed, at + 1, count - 1 - at);
                packed[at] = added;
            }
        }
    }
}
