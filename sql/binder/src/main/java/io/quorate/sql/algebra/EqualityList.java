package io.quorate.sql.algebra;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.Datums;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An OR of many branches that compare the same operands with fixed values, as `(a, b) IN ((1, 2), (3, 4), …)` is
/// bound. It can be answered from a hash table.
///
/// @param types by which each operand is hashed
/// @param values those of each branch in turn, one per operand
/// @param others the branches of another form
public record EqualityList(
        List<Expr> operands, List<SqlType> types, List<Expr> values, List<Expr> others) {
    private static final int OPERANDS_MAX = Integer.SIZE - 1;

    /// One branch: its operands equal its values.
    private record Branch(List<Expr> operands, List<SqlType> types, List<Expr> values) {}

    /// Null unless enough branches have the form.
    public static @Nullable EqualityList of(Expr.Or or) {
        if (or.children().size() < Expr.InList.HASHED_SIZE || Exprs.hasSideEffects(or)) {
            return null;
        }
        Branch first = null;
        List<Expr> values = new ArrayList<>();
        List<Expr> others = new ArrayList<>();
        for (Expr child : or.children()) {
            Cancellation.step();
            Branch branch = branch(child);
            if (first == null && branch != null && isSafe(branch.operands(), others.isEmpty())) {
                first = branch;
            }
            if (first != null
                    && branch != null
                    && branch.operands().equals(first.operands())
                    && branch.types().equals(first.types())) {
                values.addAll(branch.values());
            } else {
                others.add(child);
            }
        }
        return first == null || or.children().size() - others.size() < Expr.InList.HASHED_SIZE
                ? null
                : new EqualityList(first.operands(), first.types(), values, others);
    }

    /// Whether an expression has one value in the whole statement, so that it may be computed once.
    public static boolean isFixed(Expr expr) {
        return expr instanceof Expr.Constant
                || (Exprs.isImmutable(expr)
                        && !Exprs.any(
                                expr,
                                each ->
                                        each instanceof Expr.ColumnRef
                                                || each instanceof Expr.Correlated));
    }

    /// The type by which both sides of `=` or `<>` hash alike; null if there is none.
    public static @Nullable SqlType hashType(Callee comparison) {
        SqlType type =
                Datums.commonHashType(
                        comparison.argumentTypes().getFirst(),
                        comparison.argumentTypes().getLast());
        return type != null && type.kind().isInteger() ? SqlType.INT8 : type;
    }

    private static @Nullable Branch branch(Expr condition) {
        Branch branch = new Branch(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (Expr conjunct : Exprs.conjuncts(condition)) {
            SqlType type =
                    conjunct instanceof Expr.Call call && call.callee().isOperator("=")
                            ? hashType(call.callee())
                            : null;
            if (type == null || !isFixed(conjunct.children().getLast())) {
                return null;
            }
            branch.operands().add(conjunct.children().getFirst());
            branch.types().add(type);
            branch.values().add(conjunct.children().getLast());
        }
        return branch.operands().isEmpty() || branch.operands().size() > OPERANDS_MAX
                ? null
                : branch;
    }

    /// A lookup computes all operands, where AND and OR stop early. So none may fail, except the one that they begin with.
    private static boolean isSafe(List<Expr> operands, boolean beginsOr) {
        return operands.stream().skip(beginsOr ? 1 : 0).allMatch(EqualityList::isColumn)
                && !Exprs.containsSubquery(operands.getFirst());
    }

    private static boolean isColumn(Expr expr) {
        return expr instanceof Expr.Cast cast
                ? !cast.explicit() && isColumn(cast.operand())
                : expr instanceof Expr.ColumnRef;
    }
}
