package io.quorate.sql.type.ltree;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedValue;
import io.quorate.sql.type.ValueSize;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;

/// A pattern for a whole path, such as `top.*{0,2}.!sport|art*`.
public record Lquery(List<Item> items) implements TypedValue, ValueSize.Sized {

    /// Matches from `low` to `high` consecutive labels.
    ///
    /// @param alternatives empty for `*`
    /// @param showsCount whether its text has a count in braces
    public record Item(
            boolean isNegated,
            List<LabelPattern> alternatives,
            int low,
            int high,
            boolean showsCount) {
        private boolean matches(String label) {
            for (LabelPattern each : alternatives) {
                if (each.matches(label)) {
                    return !isNegated;
                }
            }
            return isNegated || alternatives.isEmpty();
        }

        @Override
        public String toString() {
            String labels =
                    alternatives.stream()
                            .map(LabelPattern::toString)
                            .collect(Collectors.joining("|"));
            String count =
                    low == high
                            ? Integer.toString(low)
                            : (low == 0 ? "" : low) + "," + (high == Ltree.LEVELS_MAX ? "" : high);
            return (isNegated ? "!" : "")
                    + (labels.isEmpty() ? "*" : labels)
                    + (showsCount ? "{" + count + "}" : "");
        }
    }

    public static Lquery parse(String text) {
        int parts = 1 + (int) text.chars().filter(each -> each == '.' || each == '|').count();
        LabelScanner.requireAtMost(Ltree.LEVELS_MAX, parts, "lquery items");
        LabelScanner in = new LabelScanner(ExtensionTypes.LQUERY, text);
        List<Item> items = new ArrayList<>();
        do {
            items.add(item(in));
        } while (in.accept('.'));
        in.expectEnd();
        return new Lquery(List.copyOf(items));
    }

    private static Item item(LabelScanner in) {
        boolean isAny = in.accept('*');
        boolean isNegated = !isAny && in.accept('!');
        List<LabelPattern> alternatives = new ArrayList<>();
        while (!isAny && (alternatives.isEmpty() || in.accept('|'))) {
            alternatives.add(in.pattern());
        }
        if (!in.accept('{')) {
            return new Item(
                    isNegated,
                    List.copyOf(alternatives),
                    isAny ? 0 : 1,
                    isAny ? Ltree.LEVELS_MAX : 1,
                    false);
        }
        String first = in.digits();
        int low = count(first, 0);
        boolean isRange = in.accept(',');
        int high = isRange ? count(in.digits(), Ltree.LEVELS_MAX) : low;
        if ((first.isEmpty() && !isRange) || low > high) {
            throw in.syntaxError();
        }
        in.expect('}');
        return new Item(
                isNegated,
                List.copyOf(alternatives),
                low,
                high,
                !isAny || low > 0 || high < Ltree.LEVELS_MAX);
    }

    private static int count(String digits, int ifAbsent) {
        int count = 0;
        for (int i = 0; i < digits.length(); i++) {
            count = 10 * count + digits.charAt(i) - '0';
            LabelScanner.requireAtMost(Ltree.LEVELS_MAX, count, "repetitions");
        }
        return digits.isEmpty() ? ifAbsent : count;
    }

    /// Tracks the levels at which the items so far can end, which needs no backtracking.
    public boolean matches(Ltree path) {
        BitSet starts = new BitSet();
        starts.set(0);
        for (Item item : items) {
            BitSet ends = new BitSet();
            int reach = 0;
            for (int start = starts.nextSetBit(0);
                    start >= 0;
                    start = starts.nextSetBit(start + 1)) {
                Cancellation.step();
                int limit = Math.min(path.levels(), start + item.high);
                reach = Math.max(reach, start);
                while (reach < limit && item.matches(path.labels().get(reach))) {
                    reach++;
                }
                if (start + item.low <= reach) {
                    ends.set(Math.max(start + item.low, ends.length()), reach + 1);
                }
            }
            starts = ends;
        }
        return starts.get(path.levels());
    }

    @Override
    public SqlType type() {
        return ExtensionTypes.LQUERY;
    }

    @Override
    public long heapBytes() {
        return LabelPattern.OVERHEAD_BYTES * items.size()
                + items.stream()
                        .flatMap(item -> item.alternatives.stream())
                        .mapToLong(each -> LabelPattern.OVERHEAD_BYTES + 2L * each.text().length())
                        .sum();
    }

    @Override
    public String toString() {
        return items.stream().map(Item::toString).collect(Collectors.joining("."));
    }
}
