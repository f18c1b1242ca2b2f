package io.quorate.sql.optimize.range;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.CollatedExprs;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.partition.PartitionMap;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the partitions that the rows of a table could belong to, from its CHECK constraints.
public final class CheckedPartitions {
    private final List<KeyColumn> keys;
    private final KnownValues known = KnownValues.constants();

    private CheckedPartitions(List<KeyColumn> keys) {
        this.keys = keys;
    }

    /// As `map` numbers them.
    ///
    /// @param checks over the table's row, as `keys` are; none is false for any row
    public static BitSet of(List<Expr> checks, List<Expr> keys, PartitionMap map) {
        if (map.strategy() == Partitioning.Strategy.HASH
                || map.types().stream().anyMatch(type -> type.kind() == TypeKind.RECORD)) {
            return map.partitionsOf(map.allSlots());
        }
        CheckedPartitions checked = new CheckedPartitions(KeyColumn.of(keys, map));
        BitSet slots = map.allSlots();
        // One by one: their product could be too long to keep.
        for (Expr check : checks) {
            Expr implied = checked.impliedBy(check);
            if (implied != null) {
                slots.and(checked.slotsOf(implied, map));
            }
        }
        return map.partitionsOf(slots);
    }

    private BitSet slotsOf(Expr condition, PartitionMap map) {
        BitSet slots = new BitSet();
        for (Term term : new KeyPredicates(keys, KnownValues::isKnowable).terms(condition)) {
            Cancellation.step();
            slots.or(PartitionFilter.ordered(term, map, known));
        }
        return slots;
    }

    /// A condition that is true wherever the check is true or NULL; null if nothing follows for the keys.
    private @Nullable Expr impliedBy(Expr check) {
        return switch (check) {
            case Expr.And and -> {
                List<Expr> all =
                        and.children().stream()
                                .map(this::impliedBy)
                                .filter(Objects::nonNull)
                                .toList();
                yield all.isEmpty() ? null : new Expr.And(all);
            }
            case Expr.Or or -> {
                List<Expr> all =
                        or.children().stream()
                                .map(this::impliedBy)
                                .filter(Objects::nonNull)
                                .toList();
                yield all.size() < or.children().size() ? null : new Expr.Or(all);
            }
            case Expr.IsNull _ -> check;
            case Expr.Call call
                    when Stream.of("=", "<", "<=", ">", ">=").anyMatch(call.callee()::isOperator) ->
                    orNullKey(check);
            case Expr.InList _, Expr.QuantifiedArray _ -> orNullKey(check);
            default -> null;
        };
    }

    /// A comparison of a key with values that are not NULL is NULL only where the key is.
    private @Nullable Expr orNullKey(Expr comparison) {
        List<Expr> others = new ArrayList<>(comparison.children());
        others.removeIf(this::isValue);
        for (KeyColumn key : keys) {
            if (others.size() == 1 && key.matches(CollatedExprs.withoutKey(others.getFirst()))) {
                return new Expr.Or(List.of(comparison, new Expr.IsNull(key.expr(), false)));
            }
        }
        return null;
    }

    private boolean isValue(Expr operand) {
        Expr.Constant constant = KnownValues.isKnowable(operand) ? known.of(operand) : null;
        return constant != null
                && constant.value() != null
                && !(constant.value() instanceof SqlArray array
                        && Arrays.asList(array.toArray()).contains(null));
    }
}
