package io.quorate.sql.bind.resolve;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Query;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Function;

/// Spreads GROUP BY out into grouping sets: ROLLUP, CUBE and GROUPING SETS each stand for several, and
/// elements between commas multiply.
public final class GroupingElements {
    private static final int SETS_MAX = 4096;
    private static final int CUBE_MAX = 12;

    private final Function<Expression, Expr> binder;

    /// @param binder of a single group expression
    public GroupingElements(Function<Expression, Expr> binder) {
        this.binder = binder;
    }

    /// The sets, each without repetitions.
    public List<List<Expr>> sets(Query.GroupBy groupBy) {
        List<List<Expr>> sets = List.of(List.of());
        for (Query.GroupingElement element : groupBy.elements()) {
            List<List<Expr>> factors = sets(element);
            if ((long) sets.size() * factors.size() > SETS_MAX) {
                throw Errors.error(
                        ErrorCode.STATEMENT_TOO_COMPLEX,
                        "too many grouping sets present (maximum " + SETS_MAX + ")",
                        element.position());
            }
            List<List<Expr>> product = new ArrayList<>();
            for (List<Expr> set : sets) {
                factors.forEach(factor -> product.add(joined(List.of(set, factor))));
            }
            sets = product;
        }
        return groupBy.distinct() ? distinct(sets) : sets;
    }

    private static List<List<Expr>> distinct(List<List<Expr>> sets) {
        List<List<Expr>> kept = new ArrayList<>();
        for (List<Expr> set : sets) {
            boolean known =
                    kept.stream()
                            .anyMatch(each -> each.size() == set.size() && each.containsAll(set));
            if (!known) {
                kept.add(set);
            }
        }
        return kept;
    }

    private static List<Expr> joined(List<List<Expr>> parts) {
        LinkedHashSet<Expr> all = new LinkedHashSet<>();
        parts.forEach(all::addAll);
        return List.copyOf(all);
    }

    private List<List<Expr>> sets(Query.GroupingElement element) {
        return switch (element) {
            case Query.GroupingElement.Simple simple -> List.of(unit(simple.expression()));
            case Query.GroupingElement.Empty empty -> List.of(List.of());
            case Query.GroupingElement.Rollup rollup -> {
                List<List<Expr>> units = units(rollup.expressions());
                List<List<Expr>> sets = new ArrayList<>();
                for (int count = units.size(); count >= 0; count--) {
                    sets.add(joined(units.subList(0, count)));
                }
                yield sets;
            }
            case Query.GroupingElement.Cube cube -> cube(cube);
            case Query.GroupingElement.Sets nested -> {
                List<List<Expr>> sets = new ArrayList<>();
                nested.elements().forEach(each -> sets.addAll(sets(each)));
                yield sets;
            }
        };
    }

    private List<List<Expr>> cube(Query.GroupingElement.Cube cube) {
        if (cube.expressions().size() > CUBE_MAX) {
            throw Errors.error(
                    ErrorCode.TOO_MANY_COLUMNS,
                    "CUBE is limited to " + CUBE_MAX + " elements",
                    cube.position());
        }
        List<List<Expr>> units = units(cube.expressions());
        List<List<Expr>> sets = new ArrayList<>();
        for (int left = (1 << units.size()) - 1; left >= 0; left--) {
            List<List<Expr>> chosen = new ArrayList<>();
            for (int i = 0; i < units.size(); i++) {
                if ((left >> (units.size() - 1 - i) & 1) != 0) {
                    chosen.add(units.get(i));
                }
            }
            sets.add(joined(chosen));
        }
        return sets;
    }

    private List<List<Expr>> units(List<Expression> expressions) {
        return expressions.stream().map(this::unit).toList();
    }

    /// One expression, or those of a row without the word ROW.
    private List<Expr> unit(Expression expression) {
        return expression instanceof Compound.Row row && !row.explicit()
                ? joined(List.of(row.elements().stream().map(binder).toList()))
                : List.of(binder.apply(expression));
    }
}
