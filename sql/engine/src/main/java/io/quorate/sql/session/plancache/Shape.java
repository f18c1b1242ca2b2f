package io.quorate.sql.session.plancache;

import io.quorate.common.cache.CacheMap;
import io.quorate.sql.bind.scope.OpenLiterals;
import io.quorate.sql.catalog.SchemaReads;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What is known of the statements that differ only in their values. A literal stays a constant of their plans until it is seen
/// to vary, so JSON keys, formats and flags keep matching indexes and GROUP BY.
final class Shape {
    /// A longer literal would cost more to compare than to read.
    private static final int CLOSED_LENGTH_MAX = 1024;

    // The hash codes of the first statement, and of each of its slots.
    private final int firstText;
    private final int[] firstSlots;

    /// The slots that its plans read from each text. Never changed.
    final BitSet open;

    /// By the texts of the other literals.
    final CacheMap<TextKey, PlanVariants> plans = new CacheMap<>(PlanVariants::evict);

    /// While these hold, no further plan can be made for the shape.
    volatile @Nullable SchemaReads refusal;

    /// What the last statement that was planned read of the schema; null until the shape has had a plan.
    volatile @Nullable SchemaReads lastReads;

    Shape(StatementText first) {
        firstText = first.sql().hashCode();
        firstSlots = new int[first.slots().count];
        Arrays.setAll(firstSlots, slot -> first.textOf(slot).hashCode());
        open = new BitSet();
    }

    /// The same shape with other open slots, and without plans.
    Shape(Shape before, BitSet open) {
        firstText = before.firstText;
        firstSlots = before.firstSlots;
        this.open = open;
    }

    /// A guess, which only decides how the statement is cached.
    boolean isFirst(StatementText text) {
        return text.sql().hashCode() == firstText;
    }

    /// The sets of slots to try to open for a text, the most general first.
    ///
    /// @param bound the literals of the text's own binding
    List<BitSet> candidatesFor(StatementText text, OpenLiterals bound) {
        ValueSlots slots = text.slots();
        BitSet varying = (BitSet) open.clone();
        Map<String, Integer> columnOfText = new HashMap<>();
        BitSet repeated = new BitSet();
        for (int slot = 0; slot < slots.count; slot++) {
            String own = text.textOf(slot);
            int column = slots.column(slot);
            if (own.hashCode() != firstSlots[slot]
                    || own.length() > CLOSED_LENGTH_MAX
                    || text.hasString(slot, bound::wasReadBySession)) {
                varying.set(column);
            }
            Integer other = columnOfText.putIfAbsent(own, column);
            if (other != null && other != column) {
                repeated.set(other);
                repeated.set(column);
            }
        }
        // GROUP BY a + 1 matches the select list only while both have the constant.
        BitSet unique = (BitSet) varying.clone();
        unique.andNot(repeated);
        unique.or(open);
        return Stream.of(varying, unique, open)
                .map(columns -> inColumns(slots, columns))
                .distinct()
                .toList();
    }

    /// All slots of those columns.
    static BitSet inColumns(ValueSlots slots, BitSet columns) {
        BitSet all = new BitSet();
        for (int slot = 0; slot < slots.count; slot++) {
            all.set(slot, columns.get(slots.column(slot)));
        }
        return all;
    }
}
