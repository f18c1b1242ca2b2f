package io.quorate.sql.bind.dml;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.BoundStatement.BoundConflict;
import io.quorate.sql.algebra.BoundStatement.BoundInsert;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.bind.dml.ReturningBinder.Version;
import io.quorate.sql.bind.query.CommonTables;
import io.quorate.sql.bind.query.Domains;
import io.quorate.sql.bind.query.ExpressionBinder;
import io.quorate.sql.bind.query.FromBinder;
import io.quorate.sql.bind.query.QueryBinder;
import io.quorate.sql.bind.query.Selection;
import io.quorate.sql.bind.query.Selection.Output;
import io.quorate.sql.bind.query.TableExpressions;
import io.quorate.sql.bind.query.Target;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.BoundRel;
import io.quorate.sql.bind.scope.Closure;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.bind.scope.SetFunctions;
import io.quorate.sql.bind.scope.SystemColumns;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor.Identity;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Binds INSERT.
public final class InsertBinder {
    private final Binding binding;
    private final QueryBinder queries;
    private final Scope outer;
    private final boolean whole;
    private final Coercer coercer;
    private final TableExpressions tableExpressions;
    private final Domains domains;

    /// Each default is bound once, and all rows share it.
    private final IdentityHashMap<ColumnDescriptor, Expr> defaults = new IdentityHashMap<>(4);

    public InsertBinder(Binding binding) {
        this(binding, Scope.empty(new Closure(), List.of()), true);
    }

    /// For a change in WITH.
    ///
    /// @param outer with the common tables before it
    public InsertBinder(Binding binding, Scope outer) {
        this(binding, outer, false);
    }

    private InsertBinder(Binding binding, Scope outer, boolean whole) {
        this.outer = outer;
        this.whole = whole;
        this.binding = binding;
        this.queries = new QueryBinder(binding);
        this.coercer = new Coercer(binding);
        this.tableExpressions = new TableExpressions(binding);
        this.domains = new Domains(binding);
    }

    public BoundInsert bind(DataStatement.Insert insert) {
        Target target =
                Targets.of(binding, queries, insert.table(), Target.Verb.INSERT)
                        .withoutInheritors();
        TargetNames names = new TargetNames(binding, insert.table(), target);
        names.record(insert.alias());
        binding.needs(Right.INSERT, target.named().oid(), 0);
        TableDescriptor table = target.table();
        CommonTables commonTables = new CommonTables(binding, queries, outer);
        Scope scope = commonTables.define(insert.with());
        Query source = insert.source();
        Rel rows =
                source == null
                        ? new Rel.Values(
                                tableTypes(table),
                                List.of(
                                        row(
                                                insert,
                                                table,
                                                new int[0],
                                                List.of(),
                                                new ExpressionBinder(
                                                        binding, outer, Place.VALUES))))
                        : source.body() instanceof Query.Values values && source.isPlain()
                                ? rowsOf(insert, values, target, scope)
                                : query(insert, source, target, scope);
        commonTables.sourceBound();
        BoundConflict conflict = new ConflictBinder(binding, queries, names, scope).bind(insert);
        boolean mayUpdate = conflict != null && conflict.updates();
        Scope newRow = returningScope(insert, target, mayUpdate, scope);
        List<Output> returning = returning(insert, target, mayUpdate, newRow);
        BoundInsert bound =
                new BoundInsert(
                        commonTables.ofWholeChange(),
                        table,
                        commonTables.aroundSource(rows),
                        conflict,
                        ReachedTables.from(binding, target, mayUpdate),
                        !insert.returning().isEmpty(),
                        returning.stream().map(Output::expr).toList(),
                        returning.stream().map(Output::column).toList(),
                        whole ? binding.parameters().finished() : List.of());
        return ChangePolicies.apply(bound, newRow.tables().getFirst().isRead(), target, binding);
    }

    /// The only row of an INSERT … VALUES whose values stand over a row of `scope`.
    List<Expr> row(DataStatement.Insert insert, Target target, Scope scope) {
        binding.needs(Right.INSERT, target.named().oid(), 0);
        TableDescriptor table = target.table();
        Query source = insert.source();
        if (source != null && source.body() instanceof Query.Values values) {
            List<List<Expr>> rows = values(insert, values, target, scope).rows();
            Selection.refuseSets(rows, "VALUES", values.position());
            return rows.getFirst();
        }
        return row(
                insert,
                table,
                new int[0],
                List.of(),
                new ExpressionBinder(binding, outer, Place.VALUES));
    }

    /// A single row of VALUES may hold set-returning functions, like a select list.
    private Rel rowsOf(
            DataStatement.Insert insert, Query.Values values, Target target, Scope scope) {
        GivenRows given = values(insert, values, target, scope);
        List<List<Expr>> rows = given.rows();
        int position = values.position();
        if (rows.size() == 1 && rows.getFirst().stream().anyMatch(SetFunctions::occurIn)) {
            return SetFunctions.project(Rel.Values.ONE_ROW, rows.getFirst());
        }
        Selection.refuseSets(rows, "VALUES", position);
        List<SqlType> types = tableTypes(target.table());
        return rows.size() > 1 && given.dependOnOrder()
                ? valuesBeforeDefaults(given, types, position)
                : binding.literals().rows(new Rel.Values(types, rows), position);
    }

    /// Whole rows of the table.
    ///
    /// @param columns the positions of the columns that VALUES gives, in its order
    private record GivenRows(List<List<Expr>> rows, List<Integer> columns) {
        /// Whether the order of the table's columns is not that of evaluation, and a value could notice.
        boolean dependOnOrder() {
            boolean isTableOrder =
                    IntStream.range(0, columns.size()).allMatch(i -> columns.get(i) == i);
            return !isTableOrder
                    && rows.stream()
                            .anyMatch(row ->
                                    columns.stream()
                                            .map(row::get)
                                            .anyMatch(value ->
                                                    Exprs.hasSideEffects(value)
                                                            || Exprs.callsRoutine(value)));
        }
    }

    /// Computes each of several rows as PostgreSQL does: its values as they are written, and then the defaults of the other columns.
    private Rel valuesBeforeDefaults(GivenRows given, List<SqlType> types, int position) {
        List<Integer> columns = given.columns();
        Rel.Values values =
                new Rel.Values(
                        columns.stream().map(types::get).toList(),
                        given.rows().stream()
                                .map(row -> columns.stream().map(row::get).toList())
                                .toList());
        List<Expr> row = new ArrayList<>(given.rows().getFirst());
        for (int slot = 0; slot < columns.size(); slot++) {
            row.set(columns.get(slot), new Expr.ColumnRef(slot, types.get(columns.get(slot))));
        }
        return new Rel.Project(binding.literals().rows(values, position), row);
    }

    private static List<SqlType> tableTypes(TableDescriptor table) {
        return table.columns().stream().map(ColumnDescriptor::type).toList();
    }

    /// The positions of the columns that values are given for.
    ///
    /// @param given how many values there are
    private int[] targets(DataStatement.Insert insert, Target target, int given) {
        List<Integer> positions = new ArrayList<>();
        if (insert.columns().isEmpty()) {
            for (int i = 0; i < Math.min(given, target.columns().size()); i++) {
                positions.add(target.position(i, Target.Verb.INSERT, insert.position()));
                binding.needs(Right.INSERT, target.named().oid(), target.number(i));
            }
            binding.record(found ->
                    found.insertedColumns(
                            Check.present(insert.source(), "values are given"),
                            target.columns().stream()
                                    .limit(given)
                                    .map(column ->
                                            new DataStatement.Target(
                                                    new Name(column.name(), 0), List.of()))
                                    .toList()));
        }
        for (DataStatement.Target written : insert.columns()) {
            int ordinal = new TargetNames(binding, insert.table(), target).ordinal(written);
            int position = target.position(ordinal, Target.Verb.INSERT, written.position());
            if (written.accessors().isEmpty() && positions.contains(position)) {
                throw Errors.error(
                        ErrorCode.DUPLICATE_COLUMN,
                        "column \"" + written.column().text() + "\" specified more than once",
                        written.position());
            }
            positions.add(position);
            binding.needs(Right.INSERT, target.named().oid(), target.number(ordinal));
        }
        return positions.stream().mapToInt(Integer::intValue).toArray();
    }

    private GivenRows values(
            DataStatement.Insert insert, Query.Values values, Target target, Scope scope) {
        TableDescriptor table = target.table();
        ExpressionBinder expressions = new ExpressionBinder(binding, scope, Place.VALUES);
        List<List<Expr>> rows = new ArrayList<>();
        List<Compound.Row> written = values.rows().stream().map(expressions::expanded).toList();
        int width = written.getFirst().elements().size();
        int[] targets = targets(insert, target, width);
        for (Compound.Row row : written) {
            if (row.elements().size() != width) {
                throw Errors.error(
                        ErrorCode.SYNTAX_ERROR,
                        "VALUES lists must all be the same length",
                        row.elements().getFirst().position());
            }
            checkWidth(insert, target, width, i -> row.elements().get(i).position());
            List<@Nullable Expr> given = new ArrayList<>(width);
            for (int i = 0; i < row.elements().size(); i++) {
                ColumnDescriptor column = table.columns().get(targets[i]);
                given.add(
                        isPart(insert, i)
                                ? expressions.bind(row.elements().get(i))
                                : value(insert, row.elements().get(i), column, expressions));
            }
            rows.add(row(insert, table, targets, given, expressions));
        }
        return new GivenRows(rows, IntStream.of(targets).distinct().boxed().toList());
    }

    /// Null for the default.
    private @Nullable Expr value(
            DataStatement.Insert insert,
            Expression expression,
            ColumnDescriptor column,
            ExpressionBinder expressions) {
        if (expression instanceof Expression.Default) {
            return null;
        }
        Targets.refuseGenerated(column, overriding(insert), expression.position());
        if (column.identity() != Identity.NONE
                && overriding(insert) == DataStatement.Overriding.USER_VALUE) {
            return null;
        }
        return coercer.toColumn(
                expressions.bind(expression), column.type(), column.name(), expression.position());
    }

    /// A body that is being stored or shown binds the values of identity columns like any other.
    private DataStatement.Overriding overriding(DataStatement.Insert insert) {
        return binding.isForExecution()
                ? insert.overriding()
                : DataStatement.Overriding.SYSTEM_VALUE;
    }

    private Rel query(DataStatement.Insert insert, Query source, Target target, Scope scope) {
        TableDescriptor table = target.table();
        BoundRel bound = queries.bind(source, scope, false);
        int[] targets = targets(insert, target, bound.columns().size());
        checkWidth(insert, target, bound.columns().size(), _ -> source.position());
        for (int i = 0; i < bound.columns().size(); i++) {
            Targets.refuseGenerated(
                    table.columns().get(targets[i]), overriding(insert), source.position());
        }
        Rel rel =
                bound.coerced(i ->
                                expr -> {
                                    if (isPart(insert, i)) {
                                        return expr;
                                    }
                                    ColumnDescriptor column = table.columns().get(targets[i]);
                                    return coercer.toColumn(
                                            expr, column.type(), column.name(), source.position());
                                })
                        .rel();
        List<@Nullable Expr> given = new ArrayList<>(BoundRel.references(rel));
        return new Rel.Project(
                rel,
                row(
                        insert,
                        table,
                        targets,
                        given,
                        new ExpressionBinder(binding, scope, Place.VALUES)));
    }

    /// @param positions where each of the values stands in the text
    private static void checkWidth(
            DataStatement.Insert insert, Target target, int width, IntUnaryOperator positions) {
        int wanted = insert.columns().isEmpty() ? target.columns().size() : insert.columns().size();
        if (width > wanted) {
            throw Errors.error(
                    ErrorCode.SYNTAX_ERROR,
                    "INSERT has more expressions than target columns",
                    positions.applyAsInt(wanted));
        }
        if (!insert.columns().isEmpty() && width < wanted) {
            throw Errors.error(
                    ErrorCode.SYNTAX_ERROR,
                    "INSERT has more target columns than expressions",
                    insert.columns().get(width).position());
        }
    }

    /// Whether a value is for a part of its column only.
    private static boolean isPart(DataStatement.Insert insert, int index) {
        return index < insert.columns().size()
                && !insert.columns().get(index).accessors().isEmpty();
    }

    /// A whole row: the given values, and defaults for the other columns.
    private List<Expr> row(
            DataStatement.Insert insert,
            TableDescriptor table,
            int[] targets,
            List<@Nullable Expr> given,
            ExpressionBinder expressions) {
        @Nullable Expr[] row = new Expr[table.columns().size()];
        for (int i = 0; i < given.size(); i++) {
            Expr value = given.get(i);
            Expr before = row[targets[i]];
            row[targets[i]] =
                    isPart(insert, i) && value != null
                            ? new PartAssignmentBinder(expressions, coercer)
                                    .assigned(
                                            before == null
                                                    ? Expr.Constant.nullOf(
                                                            table.columns().get(targets[i]).type())
                                                    : before,
                                            insert.columns().get(i),
                                            value)
                            : value;
        }
        List<Expr> complete = new ArrayList<>(row.length);
        for (int i = 0; i < row.length; i++) {
            Expr value = row[i];
            ColumnDescriptor column = table.columns().get(i);
            complete.add(
                    value == null ? defaultOf(column) : domains.checkedAsWritten(value, column));
        }
        return complete;
    }

    private Expr defaultOf(ColumnDescriptor column) {
        return defaults.computeIfAbsent(
                column, _ -> domains.checkedAsWritten(tableExpressions.defaultOf(column), column));
    }

    private Scope returningScope(
            DataStatement.Insert insert, Target target, boolean mayUpdate, Scope base) {
        Name alias = insert.alias();
        FromBinder.Item item =
                new TargetNames(binding, insert.table(), target)
                        .item(
                                alias == null
                                        ? null
                                        : new TableExpression.TableAlias(alias, List.of()),
                                false);
        return item.withSystemColumn(
                        SystemColumns.ofInsert(
                                target.table(), mayUpdate, item.tables().getFirst().alias()))
                .scope(base);
    }

    private List<Output> returning(
            DataStatement.Insert insert, Target target, boolean mayUpdate, Scope scope) {
        int width = target.table().columns().size();
        return new ReturningBinder(binding, insert, scope.tables().getFirst())
                .bind(
                        scope,
                        mayUpdate ? Version.ifKeyAt(2 * width + 1, width + 1) : Version.ABSENT,
                        Version.TARGET);
    }
}
