package io.quorate.sql.regex;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// An immutable set of code points.
final class CharSet {
    static final int END = Character.MAX_CODE_POINT + 1;

    static final CharSet ALL = range(0, END - 1);
    static final CharSet NEWLINE = of('\n');
    static final CharSet DIGIT = ranges("09");
    static final CharSet SPACE = ranges("\t\r  ");
    static final CharSet HORIZONTAL_SPACE =
            ranges(
                    "\t\t  \u00a0\u00a0\u1680\u1680\u180e\u180e\u2000\u200a"
                            + "\u202f\u202f\u205f\u205f\u3000\u3000");
    static final CharSet WORD = ranges("09AZ__az");

    /// The later planes hold no letters.
    private static final int LETTERS_END = 0x40000;

    /// A range this short is walked, and a longer one looked up in [Cased].
    private static final int SHORT_RANGE = 256;

    /// Ascending: each range's first code point, then the one after its last.
    private final int[] bounds;

    /// Computed on first use.
    private static final class Unicode {
        static final CharSet ALPHA = where(Character::isAlphabetic);
        static final CharSet ALNUM = union(List.of(ALPHA, DIGIT));
        static final CharSet UPPER = where(Character::isUpperCase);
        static final CharSet LOWER = where(Character::isLowerCase);
    }

    /// The code points that have another case. Computed on first use.
    private static final class Cased {
        static final int[] ALL =
                IntStream.range(0, LETTERS_END)
                        .filter(c -> Character.toLowerCase(c) != c || Character.toUpperCase(c) != c)
                        .toArray();
    }

    private CharSet(int[] bounds) {
        this.bounds = bounds;
    }

    /// The letters and digits that pass a test.
    static CharSet where(IntPredicate test) {
        return new CharSet(
                IntStream.rangeClosed(1, LETTERS_END)
                        .filter(c -> test.test(c) != test.test(c - 1))
                        .toArray());
    }

    static CharSet of(int c) {
        return range(c, c);
    }

    static CharSet range(int first, int last) {
        return new CharSet(new int[] {first, last + 1});
    }

    /// The range with the upper and lower case of each member.
    static CharSet rangeOfAnyCase(int first, int last) {
        List<CharSet> members = new ArrayList<>(List.of(range(first, last)));
        IntStream candidates =
                last - first < SHORT_RANGE
                        ? IntStream.rangeClosed(first, last)
                        : Arrays.stream(Cased.ALL).filter(c -> c >= first && c <= last);
        candidates.forEach(c -> {
            for (int other : new int[] {Character.toLowerCase(c), Character.toUpperCase(c)}) {
                if (other < first || other > last) {
                    members.add(of(other));
                }
            }
        });
        return union(members);
    }

    /// The class `[:name:]`; null if there is none.
    static @Nullable CharSet named(String name, boolean ignoresCase) {
        return switch (name) {
            case "alpha" -> Unicode.ALPHA;
            case "alnum" -> Unicode.ALNUM;
            case "upper" -> ignoresCase ? Unicode.ALPHA : Unicode.UPPER;
            case "lower" -> ignoresCase ? Unicode.ALPHA : Unicode.LOWER;
            case "digit" -> DIGIT;
            case "space" -> SPACE;
            case "word" -> WORD;
            case "ascii" -> range(0, 0x7f);
            case "blank" -> ranges("\t\t  ");
            case "cntrl" -> union(List.of(range(0, 0x1f), range(0x7f, 0x9f)));
            case "graph" -> ranges("!~");
            case "print" -> ranges(" ~");
            case "punct" -> ranges("!/:@[`{~");
            case "xdigit" -> ranges("09AFaf");
            default -> null;
        };
    }

    /// @param ends the first and last character of each range, ascending
    private static CharSet ranges(String ends) {
        int[] bounds = new int[ends.length()];
        Arrays.setAll(bounds, i -> ends.charAt(i) + i % 2);
        return new CharSet(bounds);
    }

    static CharSet union(List<CharSet> sets) {
        int count = 0;
        for (CharSet set : sets) {
            count += set.bounds.length / 2;
        }
        long[] ranges = new long[count];
        count = 0;
        for (CharSet set : sets) {
            for (int i = 0; i < set.bounds.length; i += 2) {
                ranges[count++] = (long) set.bounds[i] << Integer.SIZE | set.bounds[i + 1];
            }
        }
        Arrays.sort(ranges);
        IntList merged = new IntList();
        for (long range : ranges) {
            int first = (int) (range >> Integer.SIZE);
            if (merged.size() > 0 && first <= merged.last()) {
                merged.add(Math.max(merged.removeLast(), (int) range));
            } else {
                merged.add(first);
                merged.add((int) range);
            }
        }
        return new CharSet(merged.toArray());
    }

    CharSet complement() {
        IntList result = new IntList();
        int from = 0;
        for (int i = 0; i <= bounds.length; i += 2) {
            int to = i < bounds.length ? bounds[i] : END;
            if (from < to) {
                result.add(from);
                result.add(to);
            }
            from = i < bounds.length ? bounds[i + 1] : END;
        }
        return new CharSet(result.toArray());
    }

    CharSet without(CharSet other) {
        return union(List.of(complement(), other)).complement();
    }

    boolean contains(int c) {
        int index = Arrays.binarySearch(bounds, c);
        return (index >= 0 ? index : -index - 2) % 2 == 0;
    }

    int boundCount() {
        return bounds.length;
    }

    /// An even index gives the first code point of a range, an odd one the code point after its last.
    int bound(int index) {
        return bounds[index];
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof CharSet set && Arrays.equals(bounds, set.bounds);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bounds);
    }
}
