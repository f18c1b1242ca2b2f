package io.quorate.sql.regex;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.regex.Anchor.Neighbor;
import java.util.Arrays;
import java.util.Collection;

/// Maps code points to symbols. Code points that no set of a pattern tells apart share a symbol, which keeps the
/// transition tables small. Immutable.
final class Alphabet {
    /// The symbol beyond either end of the text.
    static final int EDGE = 0;

    private static final int ASCII_END = 128;

    /// The first code point of each interval in which no set begins or ends, then [CharSet#END].
    private final int[] starts;

    /// By interval.
    private final int[] symbols;

    private final int[] asciiSymbols = new int[ASCII_END];
    private final int size;

    /// The characters of words, for anchors.
    private final CharSet word;

    Alphabet(Collection<CharSet> sets, CharSet word) {
        this.word = word;
        IntList bounds = new IntList();
        bounds.add(0);
        bounds.add(CharSet.END);
        for (CharSet set : sets) {
            for (int i = 0; i < set.boundCount(); i++) {
                bounds.add(set.bound(i));
            }
        }
        starts = bounds.toSortedSet();
        symbols = new int[starts.length - 1];
        size = partition(sets);
        for (int i = 0; starts[i] < ASCII_END; i++) {
            Arrays.fill(asciiSymbols, starts[i], Math.min(starts[i + 1], ASCII_END), symbols[i]);
        }
    }

    int symbol(int c) {
        if (c < ASCII_END) {
            return c < 0 ? EDGE : asciiSymbols[c];
        }
        int index = Arrays.binarySearch(starts, c);
        return symbols[index >= 0 ? index : -index - 2];
    }

    /// @param c negative beyond either end of the text
    Neighbor neighbor(int c) {
        if (c < 0) {
            return Neighbor.NONE;
        }
        return c == '\n' ? Neighbor.NEWLINE : word.contains(c) ? Neighbor.WORD : Neighbor.OTHER;
    }

    /// Including [#EDGE].
    int size() {
        return size;
    }

    /// Partition refinement: each set splits the symbols that it covers in part. Returns the number of symbols.
    private int partition(Collection<CharSet> sets) {
        Arrays.fill(symbols, EDGE + 1);
        int count = EDGE + 2;
        int[] members = new int[symbols.length + count];
        int[] covered = new int[members.length];
        int[] replacement = new int[members.length];
        members[EDGE + 1] = symbols.length;
        IntList intervals = new IntList();
        for (CharSet set : sets) {
            if (symbols.length > ASCII_END) {
                Cancellation.step();
            }
            intervals.clear();
            for (int i = 0; i < set.boundCount(); i += 2) {
                int end = set.bound(i + 1);
                for (int at = Arrays.binarySearch(starts, set.bound(i)); starts[at] < end; at++) {
                    intervals.add(at);
                    covered[symbols[at]]++;
                }
            }
            for (int i = 0; i < intervals.size(); i++) {
                int old = symbols[intervals.get(i)];
                if (covered[old] > 0) {
                    replacement[old] = covered[old] == members[old] ? old : count++;
                    members[old] -= covered[old];
                    members[replacement[old]] += covered[old];
                    covered[old] = 0;
                }
                symbols[intervals.get(i)] = replacement[old];
            }
        }
        return count;
    }
}
