package io.quorate.sql.function.aggregate;

import io.quorate.sql.function.Accumulator;
import io.quorate.sql.function.Signature;
import io.quorate.sql.function.registry.Args;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.Datums;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The hypothetical-set aggregates, which say where a given row would stand among those of a group.
///
/// A call with n columns has 2n + 1 arguments: the given row, the group's row, and a text with the
/// [direction][#direction] of each column. The group's rows come in their order.
public final class HypotheticalRank implements Accumulator {
    private static final int DESCENDING = 1;
    private static final int NULLS_FIRST = 2;

    private final List<SqlType> types;
    private final Function<HypotheticalRank, Object> result;
    private long rows;
    private long rowsBefore;
    private long distinctBefore;
    private long peers;

    /// The arguments of the last row that sorts before the given one.
    private @Nullable Object @Nullable [] previous;

    private HypotheticalRank(Signature signature, Function<HypotheticalRank, Object> result) {
        this.types = signature.argumentTypes().subList(0, signature.argumentTypes().size() / 2);
        this.result = result;
    }

    static void register(Registry registry) {
        add(registry, "rank", at -> at.rowsBefore + 1);
        add(registry, "dense_rank", at -> at.distinctBefore + 1);
        add(registry, "percent_rank", at -> at.rows == 0 ? 0.0 : (double) at.rowsBefore / at.rows);
        add(registry, "cume_dist", at -> (at.rowsBefore + at.peers + 1.0) / (at.rows + 1));
    }

    private static void add(
            Registry registry, String name, Function<HypotheticalRank, Object> result) {
        registry.aggregate(name, signature -> new HypotheticalRank(signature, result));
    }

    /// Returns the digit that stands for the order of a column.
    public static String direction(boolean isDescending, boolean isNullsFirst) {
        return Integer.toString((isDescending ? DESCENDING : 0) | (isNullsFirst ? NULLS_FIRST : 0));
    }

    @Override
    public void add(@Nullable Object[] arguments) {
        rows++;
        int order = compare(arguments, arguments, 0);
        if (order == 0) {
            peers++;
        } else if (order < 0) {
            rowsBefore++;
            if (previous == null || compare(arguments, previous, types.size()) != 0) {
                distinctBefore++;
                previous = arguments.clone();
            }
        }
    }

    /// Compares the group's row in `arguments` with the row that begins at `start` in `other`.
    private int compare(@Nullable Object[] arguments, @Nullable Object[] other, int start) {
        String directions = Args.textAt(arguments, 2 * types.size());
        for (int i = 0; i < types.size(); i++) {
            int direction = directions.charAt(i) - '0';
            Object left = arguments[types.size() + i];
            Object right = other[start + i];
            boolean hasNull = left == null || right == null;
            int order =
                    left == null || right == null
                            ? Boolean.compare(left == null, right == null)
                            : Datums.compare(types.get(i), left, right);
            if (order != 0) {
                return (direction & (hasNull ? NULLS_FIRST : DESCENDING)) == 0 ? order : -order;
            }
        }
        return 0;
    }

    @Override
    public Object result() {
        return result.apply(this);
    }
}
