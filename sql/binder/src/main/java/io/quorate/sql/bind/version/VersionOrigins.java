package io.quorate.sql.bind.version;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.BoundStatement.BoundDelete;
import io.quorate.sql.algebra.BoundStatement.BoundInsert;
import io.quorate.sql.algebra.BoundStatement.BoundMerge;
import io.quorate.sql.algebra.BoundStatement.BoundQuery;
import io.quorate.sql.algebra.BoundStatement.BoundUpdate;
import io.quorate.sql.algebra.BoundStatement.MergeAction;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.VersionColumn;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Traces the [VersionOrigin] of values through the expressions, subqueries and common tables of one query level.
final class VersionOrigins {
    /// The aggregates and window functions that return values of their first argument.
    private static final Set<String> PICKING =
            Set.of("min", "max", "array_agg", "first_value", "last_value", "lag", "lead");

    private static final Set<String> EXTREMES = Set.of("min", "max");
    private static final Set<String> RANKS = Set.of("row_number", "rank", "dense_rank", "ntile");

    /// The origins of the columns of common tables, by id. All levels of a statement share the map.
    private final Map<Integer, List<VersionOrigin>> commonTables;

    /// The origins of the level's [Expr.Correlated] values.
    private final List<VersionOrigin> arguments;

    /// Whether the level runs for each row around it, other than for the bounds of a range of `ctid`.
    private final boolean isPerRow;

    /// Creates the outermost level of a statement.
    VersionOrigins() {
        this(new HashMap<>(), List.of(), false);
    }

    private VersionOrigins(
            Map<Integer, List<VersionOrigin>> commonTables,
            List<VersionOrigin> arguments,
            boolean isPerRow) {
        this.isPerRow = isPerRow;
        this.commonTables = commonTables;
        this.arguments = arguments;
    }

    /// Returns the level of a subquery or lateral relation, whose arguments stand over `row`.
    VersionOrigins inside(List<Expr> innerArguments, List<VersionOrigin> row) {
        return new VersionOrigins(
                commonTables,
                of(innerArguments, row),
                innerArguments.stream()
                        .anyMatch(each -> !each.type().sameTypeAs(SqlType.TID) && readsRow(each)));
    }

    private boolean readsRow(Expr value) {
        return Exprs.any(
                value,
                each ->
                        each instanceof Expr.ColumnRef
                                || (isPerRow && each instanceof Expr.Correlated));
    }

    boolean isPerRow() {
        return isPerRow;
    }

    /// Returns the values by whose order a relation chooses or numbers rows.
    static Stream<Expr> orderOf(Rel rel) {
        return switch (rel) {
            case Rel.Sort sort ->
                    sort.keys().stream().map(key -> new Expr.ColumnRef(key.slot(), key.type()));
            case Rel.Window window ->
                    Stream.concat(
                            window.order().stream().map(order -> order.key()),
                            window.calls().stream()
                                    .filter(call -> EXTREMES.contains(call.name()))
                                    .flatMap(call -> call.arguments().stream()));
            case Rel.Aggregate aggregate ->
                    aggregate.calls().stream()
                            .flatMap(call ->
                                    EXTREMES.contains(call.function().name())
                                            ? call.arguments().stream()
                                            : call.order().stream().map(order -> order.key()));
            default -> Stream.empty();
        };
    }

    /// Returns the index of the first sort key of a relation that is in the order of a primary key,
    /// or -1.
    int sortsByKeyAt(Rel rel) {
        return switch (rel) {
            case Rel.Project _, Rel.LockRows _ -> sortsByKeyAt(rel.inputs().getFirst());
            case Rel.Sort _ -> {
                List<VersionOrigin> row = inputRowOf(rel);
                yield orderOf(rel).map(key -> of(key, row).isInKeyOrder()).toList().indexOf(true);
            }
            default -> -1;
        };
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

    /// Returns the table in which a statement stores the text of a `tid`, or null.
    ///
    /// @param row what [#enter] has returned
    @Nullable TableDescriptor tableGivenTidTexts(
            BoundStatement statement, List<VersionOrigin> row) {
        return switch (statement) {
            case BoundQuery _, BoundDelete _ -> null;
            case BoundInsert insert ->
                    of(insert.source()).stream().anyMatch(VersionOrigin::isTidText)
                            ? insert.table()
                            : null;
            case BoundUpdate update ->
                    assignsTidText(update.assignments(), row) ? update.table() : null;
            case BoundMerge merge ->
                    merge.branches().stream()
                                    .anyMatch(branch -> storesTidText(branch.action(), row))
                            ? merge.table()
                            : null;
        };
    }

    private boolean storesTidText(MergeAction action, List<VersionOrigin> row) {
        return switch (action) {
            case MergeAction.Update update -> assignsTidText(update.assignments(), row);
            case MergeAction.Insert insert ->
                    of(insert.row(), row).stream().anyMatch(VersionOrigin::isTidText);
            case MergeAction.Delete _, MergeAction.Nothing _ -> false;
        };
    }

    private boolean assignsTidText(
            List<BoundStatement.Assignment> assignments, List<VersionOrigin> row) {
        return assignments.stream().anyMatch(each -> of(each.value(), row).isTidText());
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
                    case Rel.Limit limit -> ofLimit(limit);
                    case Rel.SecuredScan _,
                            Rel.Filter _,
                            Rel.Join _,
                            Rel.Lateral _,
                            Rel.Sort _,
                            Rel.Distinct _,
                            Rel.LockRows _ ->
                            inputRowOf(rel);
                };
        return IntStream.range(0, rel.types().size()).mapToObj(i -> at(known, i)).toList();
    }

    private static List<VersionOrigin> ofTable(TableDescriptor table) {
        return table.columns().stream()
                .map(column ->
                        switch (VersionColumn.withId(column.id())) {
                            case null -> VersionOrigin.NONE;
                            case XMIN -> VersionOrigin.XMIN;
                            case CTID ->
                                    table.hasHiddenRowId()
                                            ? VersionOrigin.NONE
                                            : VersionOrigin.KEY_ORDER;
                        })
                .toList();
    }

    /// The first rows in the order of keys are a batch, whose values serve as the bounds of a range.
    private List<VersionOrigin> ofLimit(Rel.Limit limit) {
        List<VersionOrigin> row = inputRowOf(limit);
        if (row.contains(VersionOrigin.KEY_ORDER) && sortsByKeyAt(limit.input()) == 0) {
            row.replaceAll(each -> each == VersionOrigin.KEY_ORDER ? VersionOrigin.NONE : each);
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
            String name = call.function().name();
            VersionOrigin origin = picked(name, call.arguments(), row);
            columns.add(
                    origin == VersionOrigin.KEY_ORDER && EXTREMES.contains(name)
                            ? extremeKey(name)
                            : origin);
        }
        return columns;
    }

    private static VersionOrigin extremeKey(String function) {
        return function.equals("min") ? VersionOrigin.FIRST_KEY : VersionOrigin.LAST_KEY;
    }

    private List<VersionOrigin> ofWindow(Rel.Window window) {
        List<VersionOrigin> row = inputRowOf(window);
        boolean isInKeyOrder =
                window.order().stream().anyMatch(order -> of(order.key(), row).isInKeyOrder());
        return Stream.concat(
                        row.stream(),
                        window.calls().stream()
                                .map(call ->
                                        isInKeyOrder && RANKS.contains(call.name())
                                                ? VersionOrigin.KEY_ORDER
                                                : picked(call.name(), call.arguments(), row)))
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
            if (one == other || set.kind() != Rel.SetKind.UNION || prevails(one)) {
                columns.add(one);
            } else if (one.isTidText() && other.isTidText()) {
                columns.add(VersionOrigin.KEY_ORDER_TEXT);
            } else {
                columns.add(prevails(other) ? other : VersionOrigin.NONE);
            }
        }
        return columns;
    }

    private static boolean prevails(VersionOrigin origin) {
        return origin.isXmin() || origin == VersionOrigin.KEY_ORDER;
    }

    private List<VersionOrigin> of(List<Expr> values, List<VersionOrigin> row) {
        return values.stream().map(value -> of(value, row)).toList();
    }

    /// Returns the origin of a value that stands over `row`.
    VersionOrigin of(Expr value, List<VersionOrigin> row) {
        VersionOrigin origin = traced(value, row);
        return origin == VersionOrigin.NONE && value.type().sameTypeAs(SqlType.XID)
                ? VersionOrigin.SHORT_ID
                : origin;
    }

    private VersionOrigin traced(Expr value, List<VersionOrigin> row) {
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
            return origin == VersionOrigin.SHORT_ID ? VersionOrigin.NONE : origin;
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
            VersionOrigin origin = of(operand, row);
            if (VersionOrigin.elementOf(operand.type()).sameTypeAs(SqlType.TID)) {
                if (VersionOrigin.TID_KEY.fits(type)) {
                    origin = VersionOrigin.TID_KEY;
                } else if (VersionOrigin.TID_TEXT.fits(type)) {
                    origin =
                            origin == VersionOrigin.KEY_ORDER
                                    ? VersionOrigin.KEY_ORDER_TEXT
                                    : VersionOrigin.TID_TEXT;
                }
            }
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
