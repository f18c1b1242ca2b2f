package io.quorate.sql.bind.query;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Expr.SubqueryKind;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.resolve.CollatedSets;
import io.quorate.sql.bind.resolve.CollatedSort;
import io.quorate.sql.bind.resolve.Derivations;
import io.quorate.sql.bind.resolve.FieldAccess;
import io.quorate.sql.bind.resolve.OperatorBinder;
import io.quorate.sql.bind.resolve.SavedTids;
import io.quorate.sql.bind.resolve.Sorting;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.BoundRel;
import io.quorate.sql.bind.scope.Closure;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.RowLocks;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.function.resolve.CommonType;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.OperatorName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.SortItem;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.RowTypes;
import io.quorate.sql.type.SqlType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Binds a query: WITH, the body, ORDER BY, LIMIT.
public final class QueryBinder {
    private final Binding binding;
    private final Coercer coercer;

    public QueryBinder(Binding binding) {
        this.binding = binding;
        this.coercer = new Coercer(binding);
    }

    /// @param scope of the place where the query stands, without names of FROM
    /// @param settled whether columns of unknown type become text; otherwise who asked gives them a type
    public BoundRel bind(Query query, Scope scope, boolean settled) {
        return bind(query, scope, settled, null);
    }

    /// @param lock of a locking clause further out, for a subquery in FROM or a view
    BoundRel bind(Query query, Scope scope, boolean settled, RowLocks.@Nullable Lock lock) {
        return binding.within(query, () -> clauses(query, scope, settled, lock));
    }

    private BoundRel clauses(
            Query query, Scope scope, boolean settled, RowLocks.@Nullable Lock lock) {
        RowLocks locks = new RowLocks(query, lock, binding);
        CommonTables commonTables = new CommonTables(binding, this, scope);
        Scope inner = commonTables.define(query.with());

        BoundRel body =
                switch (query.body()) {
                    case Query.Select select ->
                            new SelectBinder(binding, this, locks)
                                    .bind(select, query, inner, settled);
                    case Query.Values values -> {
                        // A clause further out finds nothing to lock here.
                        locks.refuseWith("VALUES", Rel.Values.ONE_ROW);
                        yield sorted(values(values, inner, settled), query, false);
                    }
                    case Query.SetOperation operation -> {
                        BoundRel combined = setOperation(operation, inner, settled);
                        locks.refuseWith("UNION/INTERSECT/EXCEPT", combined.rel());
                        yield sorted(combined, query, true);
                    }
                };
        Rel limited = limited(body.rel(), query, inner);
        return new BoundRel(commonTables.around(limited), body.columns());
    }

    /// A subquery as a value among the expressions `around`.
    Expr.Subquery subquery(Query query, ExpressionBinder around, SubqueryKind kind, SqlType type) {
        Scope scope = around.scope();
        Closure closure = new Closure(scope, around.place());
        BoundRel bound = bind(query, Scope.empty(closure, scope.commonTables()), true);
        declare(query, bound.columns());
        List<Expr> arguments = closure.argumentsOf(bound.rel());
        return new Expr.Subquery(
                kind,
                bound.rel(),
                List.of(),
                List.of(),
                arguments,
                type,
                initPlan(bound.rel(), arguments));
    }

    /// A subquery has the declared type of its only column, or else that of a record of them.
    private void declare(Query query, List<OutputColumn> columns) {
        List<OutputColumn> seen =
                columns.stream()
                        .map(column -> column.withDeclared(column.declared().ofColumn()))
                        .toList();
        binding.declare(
                query, seen.size() == 1 ? seen.getFirst().declared() : DeclaredType.ofRecord(seen));
    }

    int initPlan(Rel query, List<Expr> arguments) {
        return arguments.isEmpty() && Rels.isVolatile(query) ? binding.nextCommonTable() + 1 : 0;
    }

    /// One expression per column of a subquery that returns at most one row.
    public List<Expr> columns(Query query, ExpressionBinder around, int position) {
        Expr.Subquery row = subquery(query, around, SubqueryKind.SCALAR, SqlType.VOID);
        List<Expr> columns = BoundRel.references(row.query());
        if (columns.size() == 1 || !Rels.isVolatile(row.query())) {
            return columns.stream().map(column -> selecting(row, column)).toList();
        }
        Expr.Subquery shared =
                new Expr.Subquery(
                        row.kind(),
                        row.query(),
                        List.of(),
                        List.of(),
                        row.arguments(),
                        row.type(),
                        binding.nextCommonTable() + 1);
        List<RowTypes.Field> fields = new ArrayList<>();
        columns.forEach(
                column -> fields.add(new RowTypes.Field("f" + (fields.size() + 1), column.type())));
        return FieldAccess.all(selecting(shared, new Expr.Row(columns)), fields);
    }

    private static Expr selecting(Expr.Subquery row, Expr value) {
        return row.withQuery(new Rel.Project(row.query(), List.of(value)), value.type());
    }

    /// `left op ANY (query)`, one operand per column.
    Expr quantified(
            Query query,
            ExpressionBinder around,
            SubqueryKind kind,
            OperatorName operator,
            List<Expr> left,
            int position) {
        Scope scope = around.scope();
        Closure closure = new Closure(scope, around.place());
        BoundRel bound = bind(query, Scope.empty(closure, scope.commonTables()), true);
        requireWidth(bound.columns().size(), left.size(), position);
        declare(query, bound.columns());
        OperatorBinder operators = around.operators();
        List<Callee> comparisons = new ArrayList<>();
        List<Expr> operands = new ArrayList<>();
        for (int i = 0; i < left.size(); i++) {
            OutputColumn column = bound.columns().get(i);
            Callee resolved =
                    operators.resolve(
                            operator,
                            operators.operand(left.get(i)),
                            new OperatorBinder.Operand(column.type(), column.declared()),
                            position);
            if (left.size() > 1 && resolved.operator() == null) {
                throw OperatorBinder.noRowComparison(operator.symbol(), position);
            }
            OperatorBinder.requireBoolean(resolved.resultType(), position);
            comparisons.add(resolved);
            operands.add(operators.argument(resolved, 0, left.get(i), position));
        }
        BoundRel coerced =
                bound.coerced(i ->
                        expr ->
                                operators.argument(
                                        comparisons.get(i),
                                        1,
                                        SavedTids.beside(left.get(i), expr),
                                        position));
        List<Expr> arguments = closure.argumentsOf(coerced.rel());
        return new Expr.Subquery(
                kind,
                coerced.rel(),
                comparisons,
                operands,
                arguments,
                SqlType.BOOL,
                initPlan(coerced.rel(), arguments));
    }

    static void requireWidth(int columns, int operands, int position) {
        if (columns != operands) {
            throw Errors.error(
                    ErrorCode.SYNTAX_ERROR,
                    columns > operands
                            ? "subquery has too many columns"
                            : "subquery has too few columns",
                    position);
        }
    }

    /// The type of the one column a subquery must have as a value.
    SqlType onlyColumn(Expr.Subquery subquery, int position) {
        List<SqlType> types = subquery.query().types();
        if (types.size() != 1) {
            throw Errors.error(
                    ErrorCode.SYNTAX_ERROR, "subquery must return only one column", position);
        }
        return types.getFirst();
    }

    static Expr.Subquery typed(Expr.Subquery subquery, SqlType type) {
        return subquery.withQuery(subquery.query(), type);
    }

    private BoundRel values(Query.Values values, Scope scope, boolean settled) {
        ExpressionBinder expressions = new ExpressionBinder(binding, scope, Place.VALUES);
        List<Compound.Row> expanded = values.rows().stream().map(expressions::expanded).toList();
        int width = expanded.getFirst().elements().size();
        List<List<Expr>> rows = new ArrayList<>();
        for (Compound.Row row : expanded) {
            if (row.elements().size() != width) {
                throw Errors.error(
                        ErrorCode.SYNTAX_ERROR,
                        "VALUES lists must all be the same length",
                        row.elements().isEmpty()
                                ? row.position()
                                : row.elements().getFirst().position());
            }
            rows.add(expressions.bindAll(row.elements()));
        }
        Selection.refuseSets(rows, "VALUES", values.position());
        List<OutputColumn> columns = new ArrayList<>();
        List<SqlType> types = new ArrayList<>();
        for (int i = 0; i < width; i++) {
            int column = i;
            List<SqlType> ofColumn = rows.stream().map(row -> row.get(column).type()).toList();
            SqlType type = commonType(ofColumn, settled, "VALUES", values.position());
            types.add(type);
            Schema schema = binding.context().schema();
            DeclaredType declared =
                    DeclaredType.common(
                            IntStream.range(0, rows.size())
                                    .mapToObj(row ->
                                            binding.declaredType(
                                                            expanded.get(row)
                                                                    .elements()
                                                                    .get(column))
                                                    .converted(ofColumn.get(row), type, schema))
                                    .toList(),
                            schema);
            new Derivations(binding).requireOneExplicit(declared.collation(), values.position());
            columns.add(
                    OutputColumn.computed("column" + (i + 1), type)
                            .withDeclared(declared.ofColumn()));
            for (int r = 0; r < rows.size(); r++) {
                List<Expr> row = new ArrayList<>(rows.get(r));
                Expression written = expanded.get(r).elements().get(i);
                row.set(
                        i,
                        type.sameTypeAs(SqlType.UNKNOWN)
                                ? row.get(i)
                                : coercer.toCommon(row.get(i), type, "VALUES", written.position()));
                rows.set(r, row);
            }
        }
        return new BoundRel(
                binding.literals().rows(new Rel.Values(types, rows), values.position()), columns);
    }

    private SqlType commonType(List<SqlType> types, boolean settled, String context, int position) {
        boolean unknown = types.stream().allMatch(type -> type.sameTypeAs(SqlType.UNKNOWN));
        if (unknown && !settled) {
            return SqlType.UNKNOWN;
        }
        SqlType common = coercer.commonType(types, context, position);
        return common.withTypmod(CommonType.typmod(types, common));
    }

    /// Binds a chain of set operations from left to right without recursion. Adjacent unions of one kind and the same
    /// column types become a balanced tree, so that a row passes few operators.
    private BoundRel setOperation(Query.SetOperation last, Scope scope, boolean settled) {
        Deque<Query.SetOperation> chain = new ArrayDeque<>(List.of(last));
        while (chain.getFirst().left().body() instanceof Query.SetOperation earlier
                && chain.getFirst().left().isPlain()) {
            chain.addFirst(earlier);
        }
        BoundRel first = bind(chain.getFirst().left(), scope, false);
        List<OutputColumn> columns = first.columns();
        List<Rel> branches = new ArrayList<>(List.of(first.rel()));
        Query.SetOperation run = chain.getFirst();
        for (Query.SetOperation operation : chain) {
            BoundRel right = bind(operation.right(), scope, false);
            List<SqlType> types =
                    commonTypes(operation, columns, right.columns(), settled && operation == last);
            String name = operation.kind().name();
            int position = operation.right().position();
            boolean extendsRun =
                    operation.kind() == Query.SetKind.UNION
                            && run.kind() == Query.SetKind.UNION
                            && operation.all() == run.all()
                            && branches.getLast().types().equals(types);
            if (!extendsRun) {
                Rel left =
                        toTypes(
                                new BoundRel(balanced(run, branches), columns),
                                types,
                                name,
                                position);
                branches = new ArrayList<>(List.of(left));
            }
            branches.add(toTypes(right, types, name, position));
            run = operation;
            List<OutputColumn> before = columns;
            columns = new ArrayList<>();
            for (int i = 0; i < types.size(); i++) {
                Schema schema = binding.context().schema();
                SqlType type = types.get(i);
                DeclaredType declared =
                        DeclaredType.common(
                                Stream.of(before.get(i), right.columns().get(i))
                                        .map(each ->
                                                each.declared()
                                                        .converted(each.type(), type, schema))
                                        .toList(),
                                schema);
                Derivations derivations = new Derivations(binding);
                derivations.requireOneExplicit(declared.collation(), position);
                if (!operation.all() || operation.kind() != Query.SetKind.UNION) {
                    derivations.requireNoConflict(declared.collation(), position);
                }
                columns.add(
                        OutputColumn.computed(before.get(i).name(), types.get(i))
                                .withDeclared(declared.ofColumn()));
            }
            if (!operation.all() || operation.kind() != Query.SetKind.UNION) {
                CollatedSets sets = new CollatedSets(binding, columns, position);
                if (sets.needsKeys()) {
                    Rel.SetOperation plain = (Rel.SetOperation) balanced(run, branches);
                    branches = new ArrayList<>(List.of(sets.lowered(plain)));
                }
            }
        }
        return new BoundRel(balanced(run, branches), columns);
    }

    private List<SqlType> commonTypes(
            Query.SetOperation operation,
            List<OutputColumn> left,
            List<OutputColumn> right,
            boolean settled) {
        String name = operation.kind().name();
        int position = operation.right().position();
        if (left.size() != right.size()) {
            throw Errors.error(
                    ErrorCode.SYNTAX_ERROR,
                    "each " + name + " query must have the same number of columns",
                    position);
        }
        List<SqlType> types = new ArrayList<>();
        for (int i = 0; i < left.size(); i++) {
            types.add(
                    commonType(
                            List.of(left.get(i).type(), right.get(i).type()),
                            settled || !operation.all(),
                            name,
                            position));
        }
        if (!operation.all()) {
            types.forEach(type -> Sorting.requireEquality(type, position));
        }
        return types;
    }

    private static Rel balanced(Query.SetOperation operation, List<Rel> branches) {
        if (branches.size() == 1) {
            return branches.getFirst();
        }
        Rel.SetKind kind =
                switch (operation.kind()) {
                    case UNION -> Rel.SetKind.UNION;
                    case INTERSECT -> Rel.SetKind.INTERSECT;
                    case EXCEPT -> Rel.SetKind.EXCEPT;
                };
        int middle = (branches.size() + 1) / 2;
        return new Rel.SetOperation(
                kind,
                operation.all(),
                balanced(operation, branches.subList(0, middle)),
                balanced(operation, branches.subList(middle, branches.size())));
    }

    private Rel toTypes(BoundRel side, List<SqlType> types, String name, int position) {
        if (side.rel().types().equals(types)) {
            return side.rel();
        }
        return side.coerced(i ->
                        expr ->
                                types.get(i).sameTypeAs(SqlType.UNKNOWN)
                                        ? expr
                                        : coercer.toCommon(expr, types.get(i), name, position))
                .rel();
    }

    /// ORDER BY over a body whose columns are all there is to order by.
    private BoundRel sorted(BoundRel body, Query query, boolean setOperation) {
        if (query.orderBy().isEmpty()) {
            return body;
        }
        CollatedSort sort = new CollatedSort(binding, body.rel(), body.columns().size());
        for (SortItem item : query.orderBy()) {
            int slot = Selection.outputSlot(item.expression(), body.columns(), "ORDER BY");
            if (slot < 0) {
                if (item.expression() instanceof Expression.ColumnReference column) {
                    throw Errors.error(
                            ErrorCode.UNDEFINED_COLUMN,
                            "column \"" + column.last() + "\" does not exist",
                            column.position());
                }
                throw Errors.error(
                                ErrorCode.FEATURE_NOT_SUPPORTED,
                                setOperation
                                        ? "invalid UNION/INTERSECT/EXCEPT ORDER BY clause"
                                        : "ORDER BY an expression over VALUES is not supported yet",
                                item.expression().position())
                        .withDetail(
                                "Only result column names can be used, not expressions or"
                                        + " functions.");
            }
            Sorting.requireOrder(
                    body.columns().get(slot).type(), coercer, item.expression().position());
            sort.add(
                    new SortKey(
                            slot,
                            body.columns().get(slot).type(),
                            Sorting.isDescending(item),
                            Sorting.isNullsFirst(item)),
                    body.columns().get(slot).declared(),
                    item.expression().position());
        }
        Rel sorted = sort.sorted();
        return new BoundRel(
                sort.addsColumns()
                        ? new Rel.Project(sorted, BoundRel.references(body.rel()))
                        : sorted,
                body.columns());
    }

    private Rel limited(Rel rel, Query query, Scope scope) {
        Expr limit = count(query.limit(), Place.LIMIT, scope);
        Expr offset = count(query.offset(), Place.OFFSET, scope);
        if (query.withTies() && limit != null) {
            return new Ties(binding, query, limit, offset).limit(rel);
        }
        return limit == null && offset == null ? rel : new Rel.Limit(rel, limit, offset);
    }

    private @Nullable Expr count(@Nullable Expression expression, Place place, Scope scope) {
        if (expression == null) {
            return null;
        }
        int position = expression.position();
        Scope rowless = Scope.empty(scope.closure(), scope.commonTables());
        ExpressionBinder expressions = new ExpressionBinder(binding, rowless, place);
        Expr bound = expressions.bind(expression);
        Expr coerced = coercer.toOrNull(bound, SqlType.INT8, CastContext.ASSIGNMENT, position);
        if (coerced == null) {
            throw Errors.error(
                    ErrorCode.DATATYPE_MISMATCH,
                    "argument of "
                            + place.name()
                            + " must be type bigint, not type "
                            + bound.type().format(),
                    position);
        }
        return coerced;
    }
}
