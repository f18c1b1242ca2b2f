package io.quorate.sql.optimize.normalize;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.CollatedExprs;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Derives what the rows of an operator's inputs must satisfy in order to matter, from the same for its own rows. The
/// conditions stay where they are: they only choose partitions and exclude branches.
public final class KnownConditions {
    private static final List<String> COMPARISONS = List.of("=", "<", "<=", ">", ">=");

    private KnownConditions() {}

    /// @param known conjuncts over the operator's rows
    /// @param input its position among [Rel#inputs]
    public static List<Expr> ofInput(Rel rel, List<Expr> known, int input) {
        return switch (rel) {
            case Rel.Filter filter -> and(known, filter.condition());
            case Rel.Project project -> below(known, project.expressions());
            case Rel.Aggregate aggregate
                    when aggregate.sets().isPlain() && !aggregate.groups().isEmpty() ->
                    below(
                            known.stream().filter(KnownConditions::isComparison).toList(),
                            aggregate.groups());
            case Rel.Sort _, Rel.LockRows _ -> known;
            case Rel.SetOperation union when union.kind() == Rel.SetKind.UNION && union.all() ->
                    known;
            case Rel.With with when input == with.tables().size() -> known;
            case Rel.Lateral lateral ->
                    within(
                            lateral.kind() == JoinKind.INNER
                                    ? and(known, lateral.condition())
                                    : known,
                            0,
                            lateral.left().types().size());
            case Rel.Join join -> ofSide(join, known, input == 0);
            default -> List.of();
        };
    }

    public static List<Expr> and(List<Expr> known, Expr condition) {
        List<Expr> all = new ArrayList<>(known);
        for (Expr conjunct : Exprs.conjuncts(ConstantFolding.fold(condition))) {
            if (!Exprs.isVolatile(conjunct) && !Exprs.containsSubquery(conjunct)) {
                all.add(conjunct);
            }
        }
        return all;
    }

    /// Those that read only columns which are passed through.
    private static List<Expr> below(List<Expr> known, List<Expr> columns) {
        return known.stream()
                .filter(conjunct ->
                        Exprs.slots(conjunct).stream()
                                .allMatch(slot ->
                                        slot < columns.size()
                                                && columns.get(slot) instanceof Expr.ColumnRef))
                .map(conjunct -> Exprs.replaceColumns(conjunct, columns))
                .toList();
    }

    private static List<Expr> ofSide(Rel.Join join, List<Expr> known, boolean isLeft) {
        int width = join.left().types().size();
        int from = isLeft ? 0 : width;
        int to = isLeft ? width : Integer.MAX_VALUE;
        JoinKind kind = join.kind();
        if (kind == JoinKind.FULL) {
            return List.of();
        }
        if (isLeft ? kind == JoinKind.LEFT || kind == JoinKind.ANTI : kind == JoinKind.RIGHT) {
            return within(known, from, to);
        }
        // A row that loses its match comes with NULLs instead, for which a comparison fails too.
        List<Expr> usable =
                kind == JoinKind.INNER
                        ? known
                        : known.stream().filter(KnownConditions::isComparison).toList();
        return within(withImplied(and(usable, join.condition())), from, to);
    }

    private static List<Expr> within(List<Expr> known, int from, int to) {
        return known.stream()
                .filter(conjunct ->
                        Exprs.slots(conjunct).stream().allMatch(slot -> slot >= from && slot < to))
                .map(conjunct -> Exprs.shift(conjunct, -from))
                .toList();
    }

    /// Adds `b < 5` to `a = b AND a < 5`.
    private static List<Expr> withImplied(List<Expr> conjuncts) {
        Map<Integer, List<Expr.ColumnRef>> equal = new HashMap<>();
        for (Expr conjunct : conjuncts) {
            if (conjunct instanceof Expr.Call call
                    && call.callee().isOperator("=")
                    && call.children().getFirst() instanceof Expr.ColumnRef one
                    && call.children().getLast() instanceof Expr.ColumnRef other
                    && one.type().sameTypeAs(other.type())) {
                equal.computeIfAbsent(one.slot(), _ -> new ArrayList<>()).add(other);
                equal.computeIfAbsent(other.slot(), _ -> new ArrayList<>()).add(one);
            }
        }
        List<Expr> all = new ArrayList<>(conjuncts);
        Set<Expr> seen = new HashSet<>(conjuncts);
        for (int i = 0; i < all.size() && !equal.isEmpty(); i++) {
            Cancellation.step();
            Expr conjunct = all.get(i);
            if (isComparison(conjunct)) {
                for (Expr.ColumnRef other :
                        equal.getOrDefault(Exprs.slots(conjunct).nextSetBit(0), List.of())) {
                    Expr implied =
                            Exprs.rewrite(
                                    conjunct,
                                    each -> each instanceof Expr.ColumnRef ? other : each);
                    if (seen.add(implied)) {
                        all.add(implied);
                    }
                }
            }
        }
        return all;
    }

    /// Whether it compares one column with values. It is then true for all equal values or for none, and never for NULL.
    private static boolean isComparison(Expr conjunct) {
        boolean compares =
                switch (conjunct) {
                    case Expr.Call call -> COMPARISONS.stream().anyMatch(call.callee()::isOperator);
                    case Expr.InList list ->
                            !list.negated() && list.operand() instanceof Expr.ColumnRef;
                    case Expr.QuantifiedArray any ->
                            !any.all()
                                    && any.operator().isOperator("=")
                                    && any.left() instanceof Expr.ColumnRef;
                    default -> false;
                };
        List<Expr> reading =
                conjunct.children().stream().filter(child -> !Exprs.isRowless(child)).toList();
        return compares
                && reading.size() == 1
                && CollatedExprs.withoutKey(reading.getFirst()) instanceof Expr.ColumnRef;
    }
}
