package io.quorate.sql.bind.query;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.bind.json.JsonTableBinder;
import io.quorate.sql.bind.query.FromBinder.Item;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.resolve.Derivations;
import io.quorate.sql.bind.resolve.FieldAccess;
import io.quorate.sql.bind.resolve.OutputNames;
import io.quorate.sql.bind.resolve.TypeBinder;
import io.quorate.sql.bind.resolve.UserFunctions;
import io.quorate.sql.bind.routine.InlinedTable;
import io.quorate.sql.bind.routine.RoutineCalls;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.BoundRel;
import io.quorate.sql.bind.scope.Closure;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.function.Signature;
import io.quorate.sql.function.SqlFunction;
import io.quorate.sql.function.json.JsonFields;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.stored.Sources;
import io.quorate.sql.type.RowTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.collation.Collation;
import java.util.ArrayList;
import java.util.List;

/// Functions in FROM: each gives one column, or those of its records.
final class FunctionTableBinder {
    private final Binding binding;
    private final FromBinder from;

    FunctionTableBinder(Binding binding, FromBinder from) {
        this.binding = binding;
        this.from = from;
    }

    Item bind(TableExpression.FunctionTable table, Scope base) {
        ExpressionBinder expressions = new ExpressionBinder(binding, base, Place.FROM);
        List<TableExpression.TableFunction> functions = table.calls();
        if (functions != table.functions() && !table.functions().getFirst().columns().isEmpty()) {
            throw Errors.error(
                            ErrorCode.SYNTAX_ERROR,
                            "UNNEST() with multiple arguments cannot have a column definition list",
                            table.position())
                    .withHint(
                            "Use separate UNNEST() calls inside ROWS FROM(), and attach a column definition list to each one.");
        }
        TableExpression.TableAlias alias = table.alias();
        if (functions.getFirst().call() instanceof Compound.Json.Table json
                && functions.getFirst().columns().isEmpty()
                && !table.rowsFrom()
                && !table.ordinality()) {
            String name = alias == null ? OutputNames.of(json) : alias.name().text();
            return from.named(
                    new JsonTableBinder(expressions.json(), json).bind(name), name, alias, null);
        }
        List<Expr> calls = new ArrayList<>();
        List<Expr> values = new ArrayList<>();
        List<OutputColumn> columns = new ArrayList<>();
        InlinedTable inlined = null;
        for (TableExpression.TableFunction function : functions) {
            Expr call = call(function, expressions);
            Expr unchecked = call instanceof Expr.DomainValue domain ? domain.operand() : call;
            for (Expr argument : unchecked.children()) {
                Selection.refuseSets(List.of(List.of(argument)), "arguments", table.position());
            }
            if (functions.size() == 1 && !table.ordinality()) {
                inlined = InlinedTable.of(call, binding, FunctionTableBinder::body);
            }
            Expr row =
                    inlined == null
                            ? new Expr.ColumnRef(calls.size(), call.type())
                            : inlined.result();
            calls.add(call);
            binding.record(found -> found.firstColumn(written(function), columns.size()));
            if (BoundSql.read(function.call()) instanceof BoundSql.Expansion expansion) {
                addStored(
                        binding.context().schema(),
                        Check.present(
                                binding.source(expansion.source()),
                                "the range table has the entry"),
                        row,
                        values,
                        columns);
                continue;
            }
            if (!function.columns().isEmpty()) {
                addDefined(
                        function.columns(),
                        row,
                        !(unchecked instanceof Expr.Call each
                                && JsonFields.readsDefinedColumns(each.callee().name())),
                        expressions,
                        values,
                        columns);
                continue;
            }
            List<RowTypes.Field> fields = RowTypes.fieldsOf(call.type());
            if (fields != null) {
                values.addAll(FieldAccess.all(row, fields));
                columns.addAll(
                        binding.declaredType(function.call())
                                .fieldsOf(call.type(), binding.context().schema()));
                continue;
            }
            String name =
                    alias != null && functions.size() == 1
                            ? alias.name().text()
                            : OutputNames.of(function.call());
            values.add(row);
            DeclaredType declared =
                    binding.declaredType(function.call())
                            .withoutStructure(call.type(), binding.context().schema())
                            .withDomain(binding.declaredType(function.call()).domain());
            columns.add(
                    OutputColumn.computed(resultName(call, name), call.type())
                            .withDeclared(declared));
        }
        if (table.ordinality()) {
            refuseDefinitions(table);
            values.add(new Expr.ColumnRef(calls.size(), SqlType.INT8));
            columns.add(OutputColumn.computed("ordinality", SqlType.INT8));
        }
        String name = OutputNames.of(written(functions.getFirst()));
        values.replaceAll(FieldAccess::folded);
        Rel rel =
                inlined != null
                        ? inlined.rows()
                        : new Rel.TableFunction(
                                alias == null ? name : alias.name().text(),
                                calls,
                                table.ordinality());
        boolean plain =
                inlined == null && values.stream().allMatch(Expr.ColumnRef.class::isInstance);
        BoundRel bound = new BoundRel(plain ? rel : new Rel.Project(rel, values), columns);
        Item item = from.named(bound, name, alias, null);
        return functions.size() == 1 && !table.ordinality()
                ? valued(item, calls.getFirst().type())
                : item;
    }

    private static BoundRel body(Binding inlined, Query query) {
        return new QueryBinder(inlined).bind(query, Scope.empty(new Closure(), List.of()), true);
    }

    /// The name of a single function's table means the function's result.
    private static Item valued(Item item, SqlType result) {
        Scope.Table table = item.tables().getFirst();
        if (result.kind() != TypeKind.RECORD) {
            return item.withNames(List.of(table.withWhole(Scope.WholeRow.VALUE)), item.columns());
        }
        // A stored query keeps the attributes that the type had then.
        boolean complete =
                result.hasKnownFields()
                        && table.row().stream()
                                .map(column -> column.expr().type())
                                .toList()
                                .equals(result.fields().stream().map(SqlType.Field::type).toList());
        // Column aliases rename the fields of an anonymous record.
        boolean isRenamed =
                result.sameTypeAs(SqlType.RECORD)
                        && !table.row().stream()
                                .map(Scope.Column::name)
                                .toList()
                                .equals(result.fields().stream().map(SqlType.Field::name).toList());
        return complete && !isRenamed
                ? item.withNames(List.of(table.withRowType(result)), item.columns())
                : item;
    }

    private static Expression written(TableExpression.TableFunction function) {
        return BoundSql.read(function.call()) instanceof BoundSql.Expansion expansion
                ? expansion.call()
                : function.call();
    }

    /// Adds the attributes that a composite result had when the query was stored; NULL for dropped ones.
    private static void addStored(
            Schema schema,
            StoredQuery.Source source,
            Expr row,
            List<Expr> values,
            List<OutputColumn> columns) {
        int[] positions = Sources.positions(source, row.type());
        List<OutputColumn> fields = DeclaredType.PLAIN.fieldsOf(row.type(), schema);
        for (int i = 0; i < positions.length; i++) {
            values.add(
                    positions[i] < 0
                            ? Expr.Constant.nullOf(SqlType.TEXT)
                            : FieldAccess.of(row, row.type().fields().get(positions[i]).name(), 0));
            columns.add(
                    OutputColumn.computed(source.columns().get(i).name(), values.getLast().type())
                            .withDeclared(
                                    positions[i] < 0
                                            ? DeclaredType.PLAIN
                                            : fields.get(positions[i]).declared()));
        }
    }

    private Expr call(TableExpression.TableFunction function, ExpressionBinder expressions) {
        Expr call =
                new Coercer(binding)
                        .settled(expressions.bind(function.call()), function.position());
        boolean undefined =
                call.type().sameTypeAs(SqlType.RECORD) && RowTypes.fieldsOf(call.type()) == null;
        if (!function.columns().isEmpty() && call.type().hasKnownFields()) {
            throw Errors.error(
                    ErrorCode.SYNTAX_ERROR,
                    "a column definition list is redundant for a function "
                            + (call.type().sameTypeAs(SqlType.RECORD)
                                    ? "with OUT parameters"
                                    : "returning a named composite type"),
                    function.position());
        }
        if (undefined == function.columns().isEmpty()) {
            throw Errors.error(
                    ErrorCode.SYNTAX_ERROR,
                    "a column definition list is "
                            + (undefined ? "required" : "only allowed")
                            + " for functions returning \"record\"",
                    function.position());
        }
        if (!undefined
                || !(call instanceof Expr.Call routine)
                || !(routine.callee().isUserDefined()
                        || JsonFields.readsDefinedColumns(routine.callee().name()))) {
            return call;
        }
        List<SqlType.Field> fields = new ArrayList<>();
        for (TableExpression.ColumnType column : function.columns()) {
            fields.add(
                    new SqlType.Field(
                            fields.size() + 1,
                            column.name().text(),
                            expressions.type(column.type())));
        }
        if (routine.callee().isUserDefined()) {
            return RoutineCalls.returning(routine, fields, binding.context().schema());
        }
        Signature signature =
                new Signature(routine.callee().argumentTypes(), RoutineTypes.record(fields));
        return new Domains(binding)
                .checkedFields(
                        new Expr.Call(
                                Callee.of(
                                        UserFunctions.resolve(
                                                routine.callee().oid(), signature, binding)),
                                routine.children()),
                        function.columns().stream()
                                .map(column -> domainOf(column.type()))
                                .toList());
    }

    private long domainOf(TypeName written) {
        return DeclaredDomains.oidOf(
                TypeBinder.made(written, binding.context()), written.isArray());
    }

    /// Adds the columns of a column definition list.
    ///
    /// @param isUnchecked whether the function leaves the domains to its caller
    private void addDefined(
            List<TableExpression.ColumnType> definitions,
            Expr row,
            boolean isUnchecked,
            ExpressionBinder expressions,
            List<Expr> values,
            List<OutputColumn> columns) {
        List<RowTypes.Field> fields = new ArrayList<>();
        for (TableExpression.ColumnType column : definitions) {

            fields.add(new RowTypes.Field(column.name().text(), expressions.type(column.type())));
        }
        List<Expr> defined = FieldAccess.defined(row, fields);
        for (int i = 0; i < fields.size(); i++) {
            OutputColumn column = OutputColumn.computed(fields.get(i).name(), fields.get(i).type());
            long domain = domainOf(definitions.get(i).type());
            QualifiedName name = definitions.get(i).collation();
            Collation collation =
                    name == null
                            ? DeclaredDomains.collationOf(domain, binding.context().schema())
                            : new Derivations(binding).named(name, column.type());
            values.add(
                    isUnchecked
                            ? new Domains(binding).checked(defined.get(i), domain)
                            : defined.get(i));
            columns.add(column.withDeclared(DeclaredType.of(domain, collation)));
        }
    }

    private static void refuseDefinitions(TableExpression.FunctionTable table) {
        boolean defined =
                table.functions().stream().anyMatch(function -> !function.columns().isEmpty());
        if (defined && !table.rowsFrom()) {
            throw Errors.error(
                            ErrorCode.SYNTAX_ERROR,
                            "WITH ORDINALITY cannot be used with a column definition list",
                            table.position())
                    .withHint("Put the column definition list inside ROWS FROM().");
        }
    }

    /// A function with one OUT parameter gives its column that name.
    private String resultName(Expr call, String otherwise) {
        if (call instanceof Expr.Call each
                && binding.functions().byOid(each.callee().oid()) instanceof SqlFunction function
                && function.parameters().output() != null) {
            return function.parameters().output();
        }
        RoutineDescriptor routine =
                call instanceof Expr.Call each && each.callee().isUserDefined()
                        ? binding.context().schema().routine(each.callee().oid())
                        : null;
        if (routine != null
                && routine.outputs().size() == 1
                && !routine.outputs().getFirst().name().isEmpty()) {
            return routine.outputs().getFirst().name();
        }
        return otherwise;
    }
}
