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
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Computes what does not depend on rows, and takes away what it decides against: branches of CASE that are
/// never taken, filters that hold always, relations of which no row is left. PostgreSQL does the same
/// (`eval_const_expressions`), so that a mistake in such a part is never noticed.
///
/// The variants of a cached plan are folded by the same rules, with [Fact]s in place of constants. So a rule that removes an operand
/// must learn about values through [#is].
public final class ConstantFolding {
    /// Tells which facts hold; null if nothing is known of parameters.
    private final @Nullable Predicate<Fact> facts;

    ConstantFolding(@Nullable Predicate<Fact> facts) {
        this.facts = facts;
    }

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
        if (folded instanceof Rel.Lateral join) {
            folded =
                    new Rel.Lateral(
                            join.kind(),
                            join.left(),
                            join.right(),
                            join.arguments(),
                            ConditionOrder.cheapFirst(join.condition()));
        }
        if (folded instanceof Rel.Project project) {
            return DeadCalls.withoutSideEffects(project);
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
        return new ConstantFolding(null).simplified(expr);
    }

    /// Folds the condition of a filter or join, where NULL is as good as FALSE.
    Expr condition(Expr expr) {
        return truth(simplified(Certainty.filter(simplified(expr))));
    }

    /// Whether the value of a folded expression is known to be of this kind.
    boolean is(Expr expr, Fact.Kind kind) {
        if (expr instanceof Constant constant) {
            return kind.holdsOf(constant.value());
        }
        return facts != null && foldsWithValues(expr) && facts.test(new Fact(expr, kind));
    }

    /// Whether it would become a constant if its parameters were constants.
    private static boolean foldsWithValues(Expr expr) {
        return !Exprs.any(
                        expr,
                        each ->
                                each instanceof Expr.ColumnRef
                                        || each instanceof Expr.Row
                                        || Exprs.returnsSet(each)
                                        || hidesFailure(each))
                && Parameters.decide(expr);
    }

    /// Whether a NULL operand decides a call that folding has kept, because another operand may
    /// fail. The test of a [Fact] would skip that operand.
    private static boolean hidesFailure(Expr expr) {
        return (expr instanceof Expr.Call || expr instanceof Expr.InList) && Certainty.isNull(expr);
    }

    /// The value of a folded condition if that is known; else the condition.
    private Expr truth(Expr expr) {
        return is(expr, Fact.Kind.TRUE)
                ? Constant.TRUE
                : is(expr, Fact.Kind.FALSE)
                        ? Constant.FALSE
                        : is(expr, Fact.Kind.NULL) ? Constant.nullOf(SqlType.BOOL) : expr;
    }

    /// NULL for a folded operand that is known to compute it. A bare parameter is not tested: no open literal outside a list is NULL, and
    /// the test would burden every statement.
    private Expr nullIfKnown(Expr operand) {
        Expr bare = operand;
        while (bare instanceof Expr.Cast cast) {
            bare = cast.operand();
        }
        return !(bare instanceof Expr.Leaf) && is(operand, Fact.Kind.NULL)
                ? Constant.nullOf(operand.type())
                : operand;
    }

    /// Puts constants in place of the operands whose values are known and may simplify the expression.
    private Expr withKnownOperands(Expr expr) {
        List<Expr> children = new ArrayList<>(expr.children());
        if (expr instanceof Expr.And || expr instanceof Expr.Or) {
            children.replaceAll(this::truth);
        } else if (foldsWithValues(expr)) {
            return expr;
        } else if (expr instanceof Expr.Call call && call.callee().strict()) {
            children.replaceAll(
                    ConditionForms.comparesTruths(call) ? this::truth : this::nullIfKnown);
        } else if (expr instanceof Expr.InList || expr instanceof Expr.Cast) {
            children.set(0, nullIfKnown(children.getFirst()));
        }
        return expr.withChildren(children);
    }

    /// Any positive LIMIT in EXISTS is as good as 1, which [ConditionForms] removes.
    private Expr withKnownLimit(Expr.Subquery subquery) {
        return subquery.kind() == Expr.SubqueryKind.EXISTS
                        && subquery.query() instanceof Rel.Limit limit
                        && limit.limit() != null
                        && is(limit.limit(), Fact.Kind.POSITIVE)
                ? subquery.withQuery(
                        new Rel.Limit(
                                limit.input(), new Constant(1L, SqlType.INT8), limit.offset()),
                        subquery.type())
                : subquery;
    }

    Expr simplified(Expr expr) {
        return switch (expr) {
            case Expr.Case branches -> folded(branches);
            case Expr.CaseOf branches -> folded(branches);
            case Expr.Coalesce coalesce -> folded(coalesce);
            case Expr.Subquery subquery when facts != null ->
                    withKnownLimit(subquery).withChildren(foldAll(subquery.children()));
            default -> {
                List<Expr> children = expr.children();
                yield children.isEmpty() ? expr : folded(expr, foldAll(children));
            }
        };
    }

    /// The same list where nothing changed.
    private List<Expr> foldAll(List<Expr> expressions) {
        List<Expr> folded = new ArrayList<>(expressions.size());
        boolean changed = false;
        for (Expr expr : expressions) {
            Expr each = simplified(expr);
            changed |= each != expr;
            folded.add(each);
        }
        return changed ? folded : expressions;
    }

    private Expr folded(Expr expr, List<Expr> children) {
        Expr rebuilt = children == expr.children() ? expr : expr.withChildren(children);
        Expr same = facts == null ? rebuilt : withKnownOperands(rebuilt);
        return switch (same) {
            case Expr.And and -> decided(and, false);
            case Expr.Or or -> decided(or, true);
            case Expr.Call call when call.callee().returnsSet() -> call;
            case Expr.Call _, Expr.InList _ when isNull(same) -> Constant.nullOf(same.type());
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
    private boolean isNull(Expr call) {
        return Certainty.isNull(call)
                && call.children().stream()
                        .noneMatch(each ->
                                Certainty.isComputedConstant(each)
                                        && !is(each, Fact.Kind.NOT_NULL));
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

    private Expr folded(Expr.Case branches) {
        List<Expr> children = branches.children();
        int last = children.size() - 1;
        List<Expr> open = new ArrayList<>();
        for (int i = 0; i < last; i += 2) {
            Expr condition = truth(simplified(children.get(i)));
            if (Exprs.isTrue(condition)) {
                return ended(branches, open, children.get(i + 1));
            }
            if (!(condition instanceof Constant)) {
                open.add(condition);
                open.add(simplified(children.get(i + 1)));
            }
        }
        return ended(branches, open, children.get(last));
    }

    private Expr ended(Expr.Case branches, List<Expr> open, Expr otherwise) {
        Expr result = simplified(otherwise);
        if (open.isEmpty()) {
            return result;
        }
        open.add(result);
        return branches.withChildren(open);
    }

    private Expr folded(Expr.CaseOf branches) {
        List<Expr> children = branches.children();
        Expr operand = nullIfKnown(simplified(children.getFirst()));
        int last = children.size() - 1;
        List<Integer> kept = new ArrayList<>();
        List<Expr> open = new ArrayList<>(List.of(operand));
        Expr otherwise = children.get(last);
        for (int i = 1; i < last; i += 2) {
            Expr candidate = nullIfKnown(simplified(children.get(i)));
            Constant equal = compared(branches, i / 2, operand, candidate);
            if (equal != null && Exprs.isTrue(equal)) {
                otherwise = children.get(i + 1);
                break;
            }
            if (equal == null) {
                kept.add(i / 2);
                open.add(candidate);
                open.add(simplified(children.get(i + 1)));
            }
        }
        Expr result = simplified(otherwise);
        if ((is(operand, Fact.Kind.NOT_NULL) || is(operand, Fact.Kind.NULL)) && kept.isEmpty()) {
            return result;
        }
        open.add(result);
        return with(branches, kept, open);
    }

    /// Whether the operand equals a branch's value; null where that is not known before the run.
    private @Nullable Constant compared(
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
        return truth(computed(comparison)) instanceof Constant equal ? equal : null;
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

    private Expr folded(Expr.Coalesce coalesce) {
        List<Expr> open = new ArrayList<>();
        List<Expr> children = coalesce.children();
        for (int i = 0; i < children.size(); i++) {
            Expr part = simplified(children.get(i));
            boolean isLast = i == children.size() - 1;
            if ((!isLast || part instanceof Constant) && is(part, Fact.Kind.NULL)) {
                continue;
            }
            open.add(part);
            if (!isLast && is(part, Fact.Kind.NOT_NULL)) {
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
