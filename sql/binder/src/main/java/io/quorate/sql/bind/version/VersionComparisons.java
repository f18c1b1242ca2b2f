package io.quorate.sql.bind.version;

import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.bind.scope.BoundRel;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.tid.RowPositions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Rewrites the comparisons of a bound statement in which one operand has an [VersionOrigin]. The other operand then passes through one
/// of the [SavedVersions] functions.
public final class VersionComparisons {
    private final VersionOrigins origins;

    /// Whether the statement updates or deletes rows, which it must not choose by the order of `xmin`.
    private final boolean changesRows;

    private final @Nullable RowPositions positions;

    private VersionComparisons(
            VersionOrigins origins, boolean changesRows, @Nullable RowPositions positions) {
        this.positions = positions;
        this.origins = origins;
        this.changesRows = changesRows;
    }

    /// Returns the statement with its guards. Throws 0A000 if it changes rows and sorts by `xmin`,
    /// or depends on the [KeyOrder].
    ///
    /// @param positions those of the session; null unless the statement reads `ctid`
    public static BoundStatement guard(BoundStatement statement, @Nullable RowPositions positions) {
        BoundStatement guarded = guard(statement, new VersionOrigins(), positions);
        if (positions == null || !(guarded instanceof BoundStatement.BoundQuery query)) {
            return guarded;
        }
        List<VersionOrigin> row = new VersionOrigins().of(query.rel());
        List<OutputColumn> columns = new ArrayList<>();
        for (OutputColumn column : query.columns()) {
            columns.add(row.get(columns.size()).isTidText() ? column.holdingPositions() : column);
        }
        return new BoundStatement.BoundQuery(
                query.rel(), columns, query.parameterTypes(), query.locks());
    }

    /// Prepares to store the texts of `ctid` values in a table. Two texts of one row are equal only
    /// while one session keeps its positions, so a permanent table is refused (0A000).
    public static void storePositions(TableDescriptor table, RowPositions positions) {
        if (!Schema.isTemporary(table.schema())) {
            throw SavedVersions.notStorable();
        }
        positions.keepAll();
    }

    private static BoundStatement guard(
            BoundStatement statement, VersionOrigins origins, @Nullable RowPositions positions) {
        List<VersionOrigin> row = origins.enter(statement);
        TableDescriptor target = origins.tableGivenTidTexts(statement, row);
        if (target != null && positions != null) {
            storePositions(target, positions);
        }
        VersionComparisons level =
                new VersionComparisons(
                        origins,
                        !(statement instanceof BoundStatement.BoundQuery
                                || statement instanceof BoundStatement.BoundInsert),
                        positions);
        return statement.mapParts(level::guard, clause -> level.guard(clause, row));
    }

    private Rel guard(Rel rel) {
        if (rel instanceof Rel.Change change) {
            return new Rel.Change(guard(change.statement(), origins, positions));
        }
        origins.define(rel);
        List<VersionOrigin> row = origins.inputRowOf(rel);
        if (changesRows
                && VersionOrigins.orderOf(rel).anyMatch(key -> origins.of(key, row).isXmin())) {
            throw SavedVersions.noOrder();
        }
        KeyOrder.check(rel, origins, changesRows);
        List<Rel> inputs = new ArrayList<>(rel.inputs().stream().map(this::guard).toList());
        if (rel instanceof Rel.SetOperation set && set.kind() != Rel.SetKind.UNION) {
            int width = set.types().size();
            for (int side = 0; side < 2; side++) {
                int own = side * width;
                int other = width - own;
                inputs.set(
                        side,
                        mapColumns(
                                inputs.get(side),
                                (i, column) ->
                                        SavedVersions.forEquality(
                                                column, row.get(own + i), row.get(other + i))));
            }
        }
        Rel guarded =
                rel instanceof Rel.Lateral lateral
                        ? new Rel.Lateral(
                                lateral.kind(),
                                inputs.getFirst(),
                                inside(lateral.arguments(), row).guard(lateral.right()),
                                lateral.arguments(),
                                lateral.condition())
                        : rel.withInputs(inputs);
        return guarded.mapExpressions(expr -> guard(expr, row));
    }

    private VersionComparisons inside(List<Expr> arguments, List<VersionOrigin> row) {
        return new VersionComparisons(origins.inside(arguments, row), changesRows, positions);
    }

    private Expr guard(Expr expr, List<VersionOrigin> row) {
        return Exprs.rewrite(
                expr,
                each ->
                        switch (each) {
                            case Expr.Subquery subquery -> guardSubquery(subquery, row);
                            case Expr.InList list -> guardList(list, row);
                            case Expr.Extreme extreme -> {
                                KeyOrder.check(extreme, origins, row);
                                yield extreme;
                            }
                            case Expr.Call _,
                                    Expr.IsDistinct _,
                                    Expr.QuantifiedArray _,
                                    Expr.RowCompare _ ->
                                    guardPairs(each, row);
                            default -> each;
                        });
    }

    /// Guards an expression whose left operands are followed by as many right ones, with an operator for each pair.
    private Expr guardPairs(Expr comparison, List<VersionOrigin> row) {
        List<Callee> operators = Exprs.callees(comparison);
        List<Expr> operands = new ArrayList<>(comparison.children());
        int pairs = operators.size();
        if (operands.size() != 2 * pairs || !comparison.type().sameTypeAs(SqlType.BOOL)) {
            return comparison;
        }
        for (int i = 0; i < pairs; i++) {
            VersionOrigin left = origins.of(operands.get(i), row);
            VersionOrigin right = origins.of(operands.get(pairs + i), row);
            Callee operator = operators.get(i);
            KeyOrder.check(operator, left, right);
            operands.set(i, SavedVersions.operand(operator, operands.get(i), left, right));
            operands.set(
                    pairs + i,
                    SavedVersions.operand(operator, operands.get(pairs + i), right, left));
        }
        return comparison.withChildren(operands);
    }

    /// A list of saved `tid` values becomes an array, which is checked and hashed once.
    private Expr guardList(Expr.InList list, List<VersionOrigin> row) {
        VersionOrigin origin = origins.of(list.operand(), row);
        SqlType array = SqlType.arrayOf(list.equality().argumentTypes().getLast());
        if (origin == VersionOrigin.NONE || array == null) {
            return list;
        }
        Expr values = new Expr.ArrayOf(list.values(), array);
        Expr guarded = SavedVersions.forEquality(values, VersionOrigin.NONE, origin);
        if (guarded.equals(values)) {
            return list;
        }
        Expr any = new Expr.QuantifiedArray(list.equality(), false, list.operand(), guarded);
        return list.negated() ? new Expr.Not(any) : any;
    }

    private Expr guardSubquery(Expr.Subquery subquery, List<VersionOrigin> row) {
        VersionComparisons inner = inside(subquery.arguments(), row);
        Rel query = inner.guard(subquery.query());
        List<Callee> operators = subquery.comparisons();
        if (operators.isEmpty()) {
            return subquery.withQuery(query, subquery.type());
        }
        List<VersionOrigin> left =
                subquery.left().stream().map(each -> origins.of(each, row)).toList();
        List<VersionOrigin> right = inner.origins.of(subquery.query());
        List<Expr> operands = new ArrayList<>(subquery.children());
        for (int i = 0; i < operators.size(); i++) {
            KeyOrder.check(operators.get(i), left.get(i), right.get(i));
            operands.set(
                    i,
                    SavedVersions.operand(
                            operators.get(i), operands.get(i), left.get(i), right.get(i)));
        }
        Rel guarded =
                mapColumns(
                        query,
                        (i, column) ->
                                SavedVersions.operand(
                                        operators.get(i), column, right.get(i), left.get(i)));
        return subquery.withQuery(guarded, subquery.type()).withChildren(operands);
    }

    /// Returns the relation itself if the mapping changes no column.
    private static Rel mapColumns(Rel rel, BiFunction<Integer, Expr, Expr> mapping) {
        List<Expr> columns = BoundRel.references(rel);
        List<Expr> mapped = new ArrayList<>();
        columns.forEach(column -> mapped.add(mapping.apply(mapped.size(), column)));
        return mapped.equals(columns) ? rel : new Rel.Project(rel, mapped);
    }
}
