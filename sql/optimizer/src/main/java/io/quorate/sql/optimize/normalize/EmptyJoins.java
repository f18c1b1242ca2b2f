package io.quorate.sql.optimize.normalize;

import io.quorate.sql.algebra.Certainty;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Expr.ColumnRef;
import io.quorate.sql.algebra.Expr.Constant;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Joins in which no row can find a match, because the condition never holds or a side has no rows: what is
/// left of them needs not both sides. PostgreSQL plans them so too (`mark_dummy_rel`).
public final class EmptyJoins {
    private EmptyJoins() {}

    /// The same rows, with the join gone if nothing can match; its inputs have been through this.
    static Rel pruned(Rel rel) {
        return switch (rel) {
            case Rel.Join join when isNever(join.condition()) || hasEmptySide(join) ->
                    unmatched(join, join.kind(), join.left(), join.right());
            case Rel.Lateral join when isNever(join.condition()) || isEmpty(join.left()) ->
                    unmatched(join, join.kind(), join.left(), join.right());
            default -> rel;
        };
    }

    /// Whether no row can find a match in the relation.
    public static boolean neverMatches(Rel relation, Expr condition) {
        return isNever(condition) || isEmpty(relation);
    }

    private static boolean hasEmptySide(Rel.Join join) {
        return isEmpty(join.left()) || isEmpty(join.right());
    }

    private static boolean isNever(Expr condition) {
        return Certainty.filter(condition) instanceof Constant constant && !Exprs.isTrue(constant);
    }

    private static boolean isEmpty(Rel rel) {
        return switch (rel) {
            case Rel.Values values -> values.rows().isEmpty();
            case Rel.Project project -> isEmpty(project.input());
            case Rel.Filter filter -> isEmpty(filter.input());
            default -> false;
        };
    }

    private static Rel unmatched(Rel join, Rel.JoinKind kind, Rel left, Rel right) {
        return switch (kind) {
            case INNER, SEMI -> new Rel.Values(join.types(), List.of());
            case ANTI -> left;
            case LEFT -> leftAlone(left, right);
            case RIGHT -> rightAlone(left, right);
            case FULL ->
                    new Rel.SetOperation(
                            Rel.SetKind.UNION,
                            true,
                            leftAlone(left, right),
                            rightAlone(left, right));
        };
    }

    private static Rel leftAlone(Rel left, Rel right) {
        return new Rel.Project(left, concat(columns(left), nulls(right)));
    }

    private static Rel rightAlone(Rel left, Rel right) {
        return new Rel.Project(right, concat(nulls(left), columns(right)));
    }

    private static List<Expr> columns(Rel rel) {
        List<Expr> columns = new ArrayList<>();
        for (SqlType type : rel.types()) {
            columns.add(new ColumnRef(columns.size(), type));
        }
        return columns;
    }

    private static List<Expr> nulls(Rel rel) {
        return rel.types().stream().<Expr>map(Constant::nullOf).toList();
    }

    private static List<Expr> concat(List<Expr> left, List<Expr> right) {
        return Stream.concat(left.stream(), right.stream()).toList();
    }
}
