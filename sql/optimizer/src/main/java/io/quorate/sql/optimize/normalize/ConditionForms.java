package io.quorate.sql.optimize.normalize;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.EqualityList;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Gives conditions the forms that index ranges, joins and estimates recognize. Each rewrite keeps the value, also
/// where that is NULL, so it applies to any expression.
public final class ConditionForms {
    private ConditionForms() {}

    /// The same object if nothing changes.
    static Rel apply(Rel rel) {
        if (rel instanceof Rel.Scan scan) {
            return withIndexExpressions(scan);
        }
        boolean changed = false;
        List<Rel> inputs = new ArrayList<>();
        for (Rel input : rel.inputs()) {
            inputs.add(apply(input));
            changed |= inputs.getLast() != input;
        }
        Rel same = changed ? rel.withInputs(inputs) : rel;
        return rel instanceof Rel.Values
                        || Rels.expressions(rel).stream()
                                .noneMatch(expr -> Exprs.any(expr, ConditionForms::mayChange))
                ? same
                : same.mapExpressions(ConditionForms::normalized);
    }

    /// The expressions and predicates of indexes are matched with those of the query, so they need the same forms.
    private static Rel withIndexExpressions(Rel.Scan scan) {
        List<BoundStatement.Assignment> hidden = new ArrayList<>();
        for (BoundStatement.Assignment each : scan.hidden()) {
            hidden.add(
                    new BoundStatement.Assignment(
                            each.position(),
                            ConstantFolding.fold(normalized(ConstantFolding.fold(each.value())))));
        }
        return hidden.equals(scan.hidden())
                ? scan
                : new Rel.Scan(
                        scan.relation(),
                        scan.alias(),
                        scan.withKey(),
                        hidden,
                        scan.tree(),
                        scan.partition());
    }

    private static boolean mayChange(Expr expr) {
        return expr instanceof Expr.Not
                || (expr instanceof Expr.Subquery subquery
                        && subquery.kind() == Expr.SubqueryKind.EXISTS)
                || (expr instanceof Expr.Call call && comparesTruths(call));
    }

    public static Expr normalized(Expr expr) {
        return Exprs.rewrite(
                expr,
                each ->
                        switch (each) {
                            case Expr.Not not -> negated(not.operand());
                            case Expr.Call call when comparesTruths(call) -> withoutConstant(call);
                            case Expr.Subquery subquery
                                    when subquery.kind() == Expr.SubqueryKind.EXISTS ->
                                    exists(subquery);
                            default -> each;
                        });
    }

    static boolean comparesTruths(Expr.Call call) {
        return (call.callee().isOperator("=") || call.callee().isOperator("<>"))
                && call.callee().argumentTypes().stream().allMatch(SqlType.BOOL::sameTypeAs);
    }

    /// `x = true` is `x`, and `x = false` is `NOT x`.
    private static Expr withoutConstant(Expr.Call call) {
        for (int side = 0; side < 2; side++) {
            if (call.children().get(side) instanceof Expr.Constant(Boolean value, SqlType _)) {
                Expr other = call.children().get(1 - side);
                return value == call.callee().isOperator("=") ? other : negated(other);
            }
        }
        return call;
    }

    private static Expr negated(Expr condition) {
        Cancellation.step();
        return switch (condition) {
            case Expr.Not not -> not.operand();
            case Expr.And and -> new Expr.Or(negated(and.children()));
            // A long list stays whole, to be hashed.
            case Expr.Or or when EqualityList.of(or) == null ->
                    new Expr.And(negated(or.children()));
            // A record with some NULL fields is neither NULL nor NOT NULL.
            case Expr.IsNull test when test.operand().type().kind() != TypeKind.RECORD ->
                    new Expr.IsNull(test.operand(), !test.negated());
            case Expr.IsTruth test ->
                    new Expr.IsTruth(test.operand(), test.truth(), !test.negated());
            case Expr.IsDistinct test ->
                    new Expr.IsDistinct(
                            test.equality(), test.left(), test.right(), !test.negated());
            case Expr.InList list ->
                    new Expr.InList(list.equality(), list.children(), !list.negated());
            case Expr.Call call -> {
                Callee opposite = call.callee().negated();
                yield opposite == null
                        ? new Expr.Not(call)
                        : new Expr.Call(opposite, call.children(), call.type());
            }
            case Expr.QuantifiedArray each -> {
                Callee opposite = each.operator().negated();
                yield opposite == null
                        ? new Expr.Not(each)
                        : new Expr.QuantifiedArray(
                                opposite, !each.all(), each.left(), each.array());
            }
            default -> new Expr.Not(condition);
        };
    }

    private static List<Expr> negated(List<Expr> conditions) {
        return conditions.stream().map(ConditionForms::negated).toList();
    }

    /// Removes the steps that cannot change whether there is a row, so that the subquery can become a join.
    private static Expr exists(Expr.Subquery subquery) {
        Rel rel = subquery.query();
        boolean removed = false;
        while (keepsExistence(rel)) {
            removed |= !(rel instanceof Rel.Project);
            rel = rel.inputs().getFirst();
        }
        return removed && !Rels.isVolatile(subquery.query())
                ? subquery.withQuery(new Rel.Project(rel, List.of()), subquery.type())
                : subquery;
    }

    /// Whether it has a row exactly if its input has.
    private static boolean keepsExistence(Rel rel) {
        return switch (rel) {
            case Rel.Project _, Rel.Sort _, Rel.Distinct _ -> true;
            case Rel.Aggregate aggregate ->
                    aggregate.sets().isPlain()
                            && !aggregate.groups().isEmpty()
                            && aggregate.calls().isEmpty();
            case Rel.Limit limit -> limit.offset() == null && admitsRow(limit.limit());
            default -> false;
        };
    }

    private static boolean admitsRow(@Nullable Expr limit) {
        return limit == null
                || (ConstantFolding.fold(limit) instanceof Expr.Constant count
                        && !(count.value() instanceof Long rows && rows <= 0));
    }
}
