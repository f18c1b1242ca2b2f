package io.quorate.sql.algebra;

import io.quorate.sql.algebra.Expr.Constant;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;

/// What is known of a value whatever the row. PostgreSQL knows as much when it plans
/// (`eval_const_expressions`, `canonicalize_qual`), and never computes what does not matter then, nor
/// fails by it.
public final class Certainty {
    private Certainty() {}

    /// Whether it is NULL: a constant, a strict call with one among its arguments, such a value looked for
    /// in a list, or a CASE whose branches compare with one and whose ELSE is one.
    public static boolean isNull(Expr expr) {
        return switch (expr) {
            case Constant constant -> constant.value() == null;
            case Expr.Cast cast -> isNull(cast.operand());
            case Expr.Call call -> call.callee().strict() && isAnyNull(call.children());
            case Expr.InList list -> isNull(list.operand());
            case Expr.CaseOf branches ->
                    isNull(branches.children().getFirst())
                            && isNull(branches.children().getLast())
                            && branches.equalities().stream().allMatch(Callee::strict);
            default -> false;
        };
    }

    private static boolean isAnyNull(List<Expr> operands) {
        for (Expr operand : operands) {
            if (isNull(operand)) {
                return true;
            }
        }
        return false;
    }

    /// Whether something is computed, and from constants alone. PostgreSQL does so even where nothing needs
    /// it, and tells the errors.
    public static boolean isComputedConstant(Expr expr) {
        return !expr.children().isEmpty()
                && Exprs.isImmutable(expr)
                && !Exprs.any(
                        expr,
                        each -> each instanceof Expr.ColumnRef || each instanceof Expr.Correlated);
    }

    /// A condition that takes the same rows. One that is true for none only computes its constants.
    public static Expr filter(Expr condition) {
        if (!isNever(true, condition)) {
            return condition;
        }
        List<Expr> constants = new ArrayList<>();
        collectConstants(condition, constants);
        return constants.isEmpty()
                ? Constant.FALSE
                : new Expr.And(List.of(new Expr.Or(constants), Constant.nullOf(SqlType.BOOL)));
    }

    private static void collectConstants(Expr expr, List<Expr> constants) {
        if (isComputedConstant(expr)) {
            constants.add(new Expr.IsNull(expr, false));
        } else {
            expr.children().forEach(child -> collectConstants(child, constants));
        }
    }

    /// Whether a condition never has that truth value, but the other one or NULL.
    private static boolean isNever(boolean truth, Expr condition) {
        return switch (condition) {
            case Constant constant -> !Boolean.valueOf(truth).equals(constant.value());
            case Expr.Not not -> isNever(!truth, not.operand());
            case Expr.And and -> isNever(truth, and.children(), truth);
            case Expr.Or or -> isNever(truth, or.children(), !truth);
            default -> isNull(condition);
        };
    }

    private static boolean isNever(boolean truth, List<Expr> parts, boolean oneIsEnough) {
        return oneIsEnough
                ? parts.stream().anyMatch(part -> isNever(truth, part))
                : parts.stream().allMatch(part -> isNever(truth, part));
    }
}
