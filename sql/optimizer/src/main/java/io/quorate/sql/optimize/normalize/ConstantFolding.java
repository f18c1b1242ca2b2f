package io.quorate.sql.optimize.normalize;

import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Certainty;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Expr.Constant;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.exec.expression.Folding;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Computes what does not depend on rows, and takes away what it decides against: branches of CASE that are
/// never taken, filters that hold always, relations of which no row is left. PostgreSQL does the same
/// (`eval_const_expressions`), so that a mistake in such a part is never noticed.
public final class ConstantFolding {
    private ConstantFolding() {}

    /// The relation and its inputs. Queries inside expressions and lateral sides are planned, and so folded,
    /// for themselves.
    static Rel apply(Rel rel) {
        List<Rel> inputs = rel.inputs();
        Rel folded =
                (inputs.isEmpty()
                                ? rel
                                : rel.withInputs(
                                        inputs.stream().map(ConstantFolding::apply).toList()))
                        .mapExpressions(ConstantFolding::fold);
        if (folded instanceof Rel.Join join && Exprs.callsRoutine(join.condition())) {
            folded = join.mapExpressions(ConditionOrder::cheapFirst);
        }
        return folded instanceof Rel.Filter filter ? filtered(filter) : EmptyJoins.pruned(folded);
    }

    private static Rel filtered(Rel.Filter filter) {
        Expr condition = Certainty.filter(filter.condition());
        if (condition instanceof Constant constant) {
            return Boolean.TRUE.equals(constant.value())
                    ? filter.input()
                    : new Rel.Values(filter.types(), List.of());
        }
        return new Rel.Filter(filter.input(), ConditionOrder.cheapFirst(condition));
    }

    public static Expr fold(Expr expr) {
        return switch (expr) {
            case Expr.Case branches -> folded(branches);
            case Expr.CaseOf branches -> folded(branches);
            case Expr.Coalesce coalesce -> folded(coalesce);
            default -> {
                List<Expr> children = expr.children();
                yield children.isEmpty() ? expr : folded(expr, foldAll(children));
            }
        };
    }

    /// The same list where nothing changed.
    private static List<Expr> foldAll(List<Expr> expressions) {
        List<Expr> folded = new ArrayList<>(expressions.size());
        boolean changed = false;
        for (Expr expr : expressions) {
            Expr each = fold(expr);
            changed |= each != expr;
            folded.add(each);
        }
        return changed ? folded : expressions;
    }

    private static Expr folded(Expr expr, List<Expr> children) {
        Expr same = children == expr.children() ? expr : expr.withChildren(children);
        return switch (same) {
            case Expr.And and -> decided(and, false);
            case Expr.Or or -> decided(or, true);
            case Expr.Call call when call.callee().returnsSet() -> call;
            case Expr.Call call when isNull(call) -> Constant.nullOf(call.type());
            // What asks for a row's fields wants to see them.
            case Expr.Row row -> row;
            default -> computed(same);
        };
    }

    /// Without the parts that make no difference. One that decides makes the others needless.
    private static Expr decided(Expr junction, boolean deciding) {
        List<Expr> open = new ArrayList<>();
        for (Expr part : junction.children()) {
            if (!(part instanceof Constant constant) || constant.value() == null) {
                open.add(part);
            } else if (constant.value().equals(deciding)) {
                return constant;
            }
        }
        return switch (open.size()) {
            case 0 -> deciding ? Constant.FALSE : Constant.TRUE;
            case 1 -> open.getFirst();
            default ->
                    computed(
                            open.size() == junction.children().size()
                                    ? junction
                                    : junction.withChildren(open));
        };
    }

    /// Whether an argument makes it NULL, and no other fails.
    private static boolean isNull(Expr.Call call) {
        return Certainty.isNull(call)
                && call.children().stream().noneMatch(Certainty::isComputedConstant);
    }

    private static Expr computed(Expr expr) {
        for (Expr child : expr.children()) {
            if (!(child instanceof Constant)) {
                return expr;
            }
        }
        Constant value = Exprs.isImmutable(expr) ? Folding.tryCompute(expr) : null;
        return value == null ? expr : value;
    }

    private static Expr folded(Expr.Case branches) {
        List<Expr> children = branches.children();
        int last = children.size() - 1;
        List<Expr> open = new ArrayList<>();
        for (int i = 0; i < last; i += 2) {
            Expr condition = fold(children.get(i));
            if (Exprs.isTrue(condition)) {
                return ended(branches, open, children.get(i + 1));
            }
            if (!(condition instanceof Constant)) {
                open.add(condition);
                open.add(fold(children.get(i + 1)));
            }
        }
        return ended(branches, open, children.get(last));
    }

    private static Expr ended(Expr.Case branches, List<Expr> open, Expr otherwise) {
        Expr result = fold(otherwise);
        if (open.isEmpty()) {
            return result;
        }
        open.add(result);
        return branches.withChildren(open);
    }

    private static Expr folded(Expr.CaseOf branches) {
        List<Expr> children = branches.children();
        Expr operand = fold(children.getFirst());
        int last = children.size() - 1;
        List<Integer> kept = new ArrayList<>();
        List<Expr> open = new ArrayList<>(List.of(operand));
        Expr otherwise = children.get(last);
        for (int i = 1; i < last; i += 2) {
            Expr candidate = fold(children.get(i));
            Constant equal = compared(branches, i / 2, operand, candidate);
            if (equal != null && Exprs.isTrue(equal)) {
                otherwise = children.get(i + 1);
                break;
            }
            if (equal == null) {
                kept.add(i / 2);
                open.add(candidate);
                open.add(fold(children.get(i + 1)));
            }
        }
        Expr result = fold(otherwise);
        if (kept.isEmpty() && operand instanceof Constant) {
            return result;
        }
        open.add(result);
        return with(branches, kept, open);
    }

    /// Whether the operand equals a branch's value; null where that is not known before the run.
    private static @Nullable Constant compared(
            Expr.CaseOf branches, int branch, Expr operand, Expr candidate) {
        if (branches.equalities().get(branch).strict()
                && (Certainty.isNull(operand) || Certainty.isNull(candidate))) {
            return Constant.FALSE;
        }
        Expr comparison =
                with(
                        branches,
                        List.of(branch),
                        List.of(operand, candidate, Constant.TRUE, Constant.FALSE),
                        SqlType.BOOL);
        return computed(comparison) instanceof Constant equal ? equal : null;
    }

    private static Expr with(Expr.CaseOf branches, List<Integer> kept, List<Expr> children) {
        return with(branches, kept, children, branches.type());
    }

    private static Expr with(
            Expr.CaseOf branches, List<Integer> kept, List<Expr> children, SqlType type) {
        List<Callee> equalities = kept.stream().map(branches.equalities()::get).toList();
        return new Expr.CaseOf(
                equalities,
                new ArrayList<>(kept.stream().map(branches.coercions()::get).toList()),
                children,
                type);
    }

    private static Expr folded(Expr.Coalesce coalesce) {
        List<Expr> open = new ArrayList<>();
        for (Expr child : coalesce.children()) {
            Expr part = fold(child);
            if (!(part instanceof Constant constant)) {
                open.add(part);
            } else if (constant.value() != null) {
                open.add(part);
                break;
            }
        }
        return switch (open.size()) {
            case 0 -> Constant.nullOf(coalesce.type());
            case 1 -> open.getFirst();
            default -> coalesce.withChildren(open);
        };
    }
}
