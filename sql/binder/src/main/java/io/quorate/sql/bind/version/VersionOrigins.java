package io.quorate.sql.bind.version;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.BoundStatement.BoundDelete;
import io.quorate.sql.algebra.BoundStatement.BoundInsert;
import io.quorate.sql.algebra.BoundStatement.BoundMerge;
import io.quorate.sql.algebra.BoundStatement.BoundQuery;
import io.quorate.sql.algebra.BoundStatement.BoundUpdate;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.VersionColumn;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Traces the [VersionOrigin] of values through the expressions, subqueries and common tables of one query level.
final class VersionOrigins {
    /// The aggregates and window functions that return values of their first argument.
    private static final Set<String> PICKING =
            Set.of("min", "max", "array_agg", "first_value", "last_value", "lag", "lead");

    /// The origins of the columns of common tables, by id. All levels of a statement share the map.
    private final Map<Integer, List<VersionOrigin>> commonTables;

    /// The origins of the level's [Expr.Correlated] values.
    private final List<VersionOrigin> arguments;

    /// Creates the outermost level of a statement.
    VersionOrigins() {
        this(new HashMap<>(), List.of());
    }

    private VersionOrigins(
            Map<Integer, List<VersionOrigin>> commonTables, List<VersionOrigin> arguments) {
        this.commonTables = commonTables;
        this.arguments = arguments;
    }

    /// Returns the level of a subquery or lateral relation, whose arguments stand over `row`.
    VersionOrigins inside(List<Expr> innerArguments, List<VersionOrigin> row) {
        return new VersionOrigins(commonTables, of(innerArguments, row));
    }

    /// Records the common tables that a relation defines for its inputs.
    void define(Rel rel) {
        if (rel instanceof Rel.With with) {
            with.tables().forEach(this::define);
        } else if (rel instanceof Rel.Recursive recursive) {
            commonTables.put(recursive.id(), of(recursive.base()));
        }
    }

    private void define(Rel.CommonTable table) {
        if (!commonTables.containsKey(table.id())) {
            commonTables.put(table.id(), of(table.rel()));
        }
    }

    /// Records the common tables of a change, and returns the origins of the row that its clauses stand over.
    List<VersionOrigin> enter(BoundStatement statement) {
        return switch (statement) {
            case BoundQuery _ -> List.of();
            case BoundInsert insert -> {
                insert.with().forEach(this::define);
                yield ofTable(insert.table());
            }
            case BoundUpdate update -> enter(update.with(), update.source());
            case BoundDelete delete -> enter(delete.with(), delete.source());
            case BoundMerge merge -> enter(merge.with(), merge.source());
        };
    }

    private List<VersionOrigin> enter(List<Rel.CommonTable> with, Rel source) {
        with.forEach(this::define);
        return of(source);
    }

    /// Returns the origins of the row that a relation's own expressions stand over.
    List<VersionOrigin> inputRowOf(Rel rel) {
        List<VersionOrigin> row = new ArrayList<>();
        rel.inputs().forEach(input -> row.addAll(of(input)));
        if (rel instanceof Rel.Lateral lateral) {
            row.addAll(inside(lateral.arguments(), row).of(lateral.right()));
        }
        return row;
    }

    /// Returns the origin of each column.
    List<VersionOrigin> of(Rel rel) {
        Cancellation.step();
        define(rel);
        List<VersionOrigin> known =
                switch (rel) {
                    case Rel.Scan scan ->
                            scan.relation() instanceof TableDescriptor table
                                    ? ofTable(table)
                                    : List.of();
                    case Rel.Project project -> of(project.expressions(), inputRowOf(rel));
                    case Rel.ProjectSet project -> of(project.expressions(), inputRowOf(rel));
                    case Rel.TableFunction function -> of(function.calls(), List.of());
                    case Rel.Values values ->
                            values.rows().isEmpty()
                                    ? List.of()
                                    : of(values.rows().getFirst(), List.of());
                    case Rel.Aggregate aggregate -> ofGroups(aggregate);
                    case Rel.Window window -> ofWindow(window);
                    case Rel.SetOperation set -> ofSet(set);
                    case Rel.With with -> of(with.body());
                    case Rel.Recursive recursive ->
                            commonTables.getOrDefault(recursive.id(), List.of());
                    case Rel.CommonScan scan -> commonTables.getOrDefault(scan.id(), List.of());
                    case Rel.Change change ->
                            of(returningOf(change.statement()), enter(change.statement()));
                    case Rel.SecuredScan _,
                            Rel.Filter _,
                            Rel.Join _,
                            Rel.Lateral _,
                            Rel.Sort _,
                            Rel.Limit _,
                            Rel.Distinct _,
                            Rel.LockRows _ ->
                            inputRowOf(rel);
                };
        return IntStream.range(0, rel.types().size()).mapToObj(i -> at(known, i)).toList();
    }

    private static List<VersionOrigin> ofTable(TableDescriptor table) {
        int xmin = table.positionOf(VersionColumn.XMIN.id());
        List<VersionOrigin> row =
                new ArrayList<>(Collections.nCopies(xmin + 1, VersionOrigin.NONE));
        if (xmin >= 0) {
            row.set(xmin, VersionOrigin.XMIN);
        }
        return row;
    }

    private static List<Expr> returningOf(BoundStatement statement) {
        return switch (statement) {
            case BoundQuery _ -> List.of();
            case BoundInsert insert -> insert.returning();
            case BoundUpdate update -> update.returning();
            case BoundDelete delete -> delete.returning();
            case BoundMerge merge -> merge.returning();
        };
    }

    private List<VersionOrigin> ofGroups(Rel.Aggregate aggregate) {
        List<VersionOrigin> row = inputRowOf(aggregate);
        List<VersionOrigin> columns = new ArrayList<>(of(aggregate.groups(), row));
        for (AggregateCall call : aggregate.calls()) {
            columns.add(picked(call.function().name(), call.arguments(), row));
        }
        return columns;
    }

    private List<VersionOrigin> ofWindow(Rel.Window window) {
        List<VersionOrigin> row = inputRowOf(window);
        return Stream.concat(
                        row.stream(),
                        window.calls().stream()
                                .map(call -> picked(call.name(), call.arguments(), row)))
                .toList();
    }

    private VersionOrigin picked(String function, List<Expr> operands, List<VersionOrigin> row) {
        return PICKING.contains(function) && !operands.isEmpty()
                ? of(operands.getFirst(), row)
                : VersionOrigin.NONE;
    }

    /// A column that mixes current and saved texts of `tid` values counts as saved, so that it is checked.
    private List<VersionOrigin> ofSet(Rel.SetOperation set) {
        List<VersionOrigin> left = of(set.left());
        List<VersionOrigin> right = of(set.right());
        List<VersionOrigin> columns = new ArrayList<>();
        for (int i = 0; i < left.size(); i++) {
            VersionOrigin one = left.get(i);
            VersionOrigin other = right.get(i);
            columns.add(
                    one == other || one.isXmin() || set.kind() != Rel.SetKind.UNION
                            ? one
                            : other.isXmin() ? other : VersionOrigin.NONE);
        }
        return columns;
    }

    private List<VersionOrigin> of(List<Expr> values, List<VersionOrigin> row) {
        return values.stream().map(value -> of(value, row)).toList();
    }

    /// Returns the origin of a value that stands over `row`.
    VersionOrigin of(Expr value, List<VersionOrigin> row) {
        return switch (value) {
            case Expr.ColumnRef column -> at(row, column.slot());
            case Expr.Correlated argument -> at(arguments, argument.index());
            case Expr.Subquery subquery ->
                    subquery.kind() == Expr.SubqueryKind.SCALAR
                                    || subquery.kind() == Expr.SubqueryKind.ARRAY
                            ? inside(subquery.arguments(), row).of(subquery.query()).getFirst()
                            : VersionOrigin.NONE;
            case Expr.Call call -> ofCall(call, row);
            case Expr.CaseOf _ -> VersionOrigin.NONE;
            default -> inherited(value, row);
        };
    }

    private VersionOrigin ofCall(Expr.Call call, List<VersionOrigin> row) {
        VersionOrigin origin = inherited(call, row);
        if (!origin.isXmin()) {
            return origin;
        }
        if (call.callee().name().equals("age")) {
            return VersionOrigin.XMIN_AGE;
        }
        // Export tools add the epoch of 64-bit ids.
        return Stream.of("+", "-", "|").anyMatch(call.callee()::isOperator)
                ? origin
                : VersionOrigin.NONE;
    }

    /// Returns the origin of the first operand whose origin the result's type can have.
    private VersionOrigin inherited(Expr value, List<VersionOrigin> row) {
        SqlType type = value.type();
        if (type.sameTypeAs(SqlType.BOOL)) {
            return VersionOrigin.NONE;
        }
        for (Expr operand : value.children()) {
            SqlType given = operand.type();
            VersionOrigin origin =
                    !VersionOrigin.elementOf(given).sameTypeAs(SqlType.TID)
                            ? of(operand, row)
                            : VersionOrigin.TID_KEY.fits(type)
                                    ? VersionOrigin.TID_KEY
                                    : VersionOrigin.TID_TEXT;
            if (origin.fits(type)) {
                return origin;
            }
        }
        return VersionOrigin.NONE;
    }

    private static VersionOrigin at(List<VersionOrigin> origins, int position) {
        return position < origins.size() ? origins.get(position) : VersionOrigin.NONE;
    }
}
