package io.quorate.sql.bind.query;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.algebra.PolymorphicDomains;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.resolve.FieldAccess;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Expression.Accessor;
import io.quorate.sql.stored.BoundForms;
import io.quorate.sql.stored.RangeEntry;
import io.quorate.sql.type.RowTypes;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Binds row constructors, the whole rows of FROM items, and access to their fields.
final class RowBinder {
    private final ExpressionBinder expressions;
    private final Binding binding;
    private final Coercer coercer;

    RowBinder(ExpressionBinder expressions, Coercer coercer) {
        this.expressions = expressions;
        this.binding = expressions.binding();
        this.coercer = coercer;
    }

    Expr constructor(Compound.Row row) {
        List<Expression> elements = expanded(row).elements();
        List<Expr> values = expressions.bindAll(elements);
        declare(row, elements, values);
        return new Expr.Row(values);
    }

    /// The elements of a row that is compared with another, one by one.
    List<Expr> operands(Compound.Row row) {
        List<Expression> elements = expanded(row).elements();
        List<Expr> values = expressions.bindAll(elements);
        if (binding.hasCollations()) {
            declare(row, elements, values);
        }
        return values;
    }

    private void declare(Compound.Row row, List<Expression> elements, List<Expr> values) {
        List<OutputColumn> fields = new ArrayList<>();
        for (int i = 0; i < values.size(); i++) {
            Expr value = values.get(i);
            fields.add(
                    OutputColumn.computed(
                                    "f" + (i + 1),
                                    Coercer.isUnknown(value) ? SqlType.TEXT : value.type())
                            .withDeclared(binding.declaredType(elements.get(i))));
        }
        binding.declare(row, DeclaredType.ofRecord(fields));
    }

    /// Queries are stored with their rows expanded. A `t.*` that is left in one comes from an older release,
    /// where it was one nested row, and remains that.
    Compound.Row expanded(Compound.Row row) {
        if (binding.readsStoredQuery() || row.elements().stream().noneMatch(RowBinder::isStar)) {
            return row;
        }
        List<Expression> elements = new ArrayList<>();
        for (Expression element : row.elements()) {
            if (!isStar(element)) {
                elements.add(element);
            } else if (element instanceof Expression.Star star) {
                addColumns(star, elements);
            } else {
                addFields((Expression.Indirection) element, elements);
            }
        }
        Compound.Row expanded = new Compound.Row(elements, row.explicit(), row.position());
        binding.record(found -> found.expanded(row, expanded));
        return expanded;
    }

    static boolean isStar(Expression expression) {
        return (expression instanceof Expression.Star star && !star.qualifier().isEmpty())
                || (expression instanceof Expression.Indirection access
                        && access.accessors().getLast() instanceof Accessor.AllFields);
    }

    private void addColumns(Expression.Star star, List<Expression> elements) {
        List<Scope.Column> columns = expressions.columnsOf(star);
        Map<String, Integer> uses = new HashMap<>();
        columns.forEach(column -> uses.merge(column.name(), 1, Integer::sum));
        for (int i = 0; i < columns.size(); i++) {
            Scope.Column column = columns.get(i);
            List<String> parts = new ArrayList<>(star.qualifier());
            parts.add(
                    uses.getOrDefault(column.name(), 0) > 1
                            ? BoundSql.columnName(i)
                            : column.name());
            elements.add(new Expression.ColumnReference(parts, star.position()));
            binding.pin(elements.getLast(), column);
        }
    }

    private void addFields(Expression.Indirection access, List<Expression> elements) {
        int position = access.position();
        List<Accessor> path = access.accessors().subList(0, access.accessors().size() - 1);
        Expression record =
                path.isEmpty()
                        ? access.base()
                        : new Expression.Indirection(access.base(), path, position);
        Scope.Table table = tableOf(record);
        if (table != null) {
            addColumns(new Expression.Star(List.of(table.alias()), position), elements);
            return;
        }
        for (OutputColumn field :
                fieldsOf(
                        expressions.bind(record),
                        binding.declaredType(record),
                        binding,
                        position)) {
            List<Accessor> toField = new ArrayList<>(path);
            toField.add(new Accessor.Field(field.name(), position));
            elements.add(new Expression.Indirection(access.base(), toField, position));
        }
    }

    /// 42809 for a value that is no record, or one whose fields are not known.
    static List<OutputColumn> fieldsOf(
            Expr record, DeclaredType declared, Binding binding, int position) {
        if (record.type().isArray()
                || (RowTypes.fieldsOf(record.type()) == null && declared.fields().isEmpty())) {
            throw Errors.error(
                    ErrorCode.WRONG_OBJECT_TYPE,
                    record.type().sameTypeAs(SqlType.RECORD)
                            ? "record type has not been registered"
                            : "type " + record.type().format() + " is not composite",
                    position);
        }
        return declared.fieldsOf(record.type(), binding.context().schema());
    }

    /// `t.*` where one value is wanted is the row as a whole.
    Expr wholeRow(Expression.Star star) {
        VariableReferences variables = VariableReferences.of(expressions);
        Expr record = variables == null ? null : variables.whole(star);
        if (record != null) {
            return record;
        }
        if (star.qualifier().size() != 1) {
            throw Errors.error(
                    ErrorCode.SYNTAX_ERROR,
                    "row expansion via \"*\" is not supported here",
                    star.position());
        }
        String alias = star.qualifier().getFirst();
        Expr row = wholeRow(alias, star);
        if (row == null) {
            throw ExpressionBinder.missingTable(alias, star.position());
        }
        return row;
    }

    /// Null if no item of FROM has that name.
    @Nullable Expr wholeRow(String alias, Expression reference) {
        Scope.Table table = expressions.scope().findTable(null, alias, reference.position());
        if (table == null) {
            return null;
        }
        List<Scope.Column> columns = table.columns().isEmpty() ? table.hidden() : table.columns();
        RangeEntry.Origin origin = columns.isEmpty() ? null : columns.getFirst().origin();
        binding.record(found -> found.wholeRow(reference, origin == null ? null : origin.entry()));
        return wholeRow(table, reference);
    }

    Expr wholeRow(Scope.Table table, Expression reference) {
        int position = reference.position();
        RangeEntry entry = table.entry();
        if (entry != null) {
            entry.readRow();
        }
        if (table.whole() == Scope.WholeRow.VALUE) {
            return expressions.placed(table.columns().getFirst(), position);
        }
        List<OutputColumn> fields = new ArrayList<>();
        List<SqlType.Field> own = table.rowType().fields();
        for (Scope.Column column : table.row()) {
            String name = own.isEmpty() ? column.name() : own.get(fields.size()).name();
            fields.add(
                    OutputColumn.computed(name, column.expr().type())
                            .withDeclared(column.declared()));
        }
        if (own.isEmpty()) {
            binding.declare(reference, DeclaredType.ofRecord(fields));
        }
        List<Expr> values = new ArrayList<>();
        table.row().forEach(column -> values.add(expressions.placed(column, position)));
        if (table.marker() != null) {
            values.add(table.marker());
        }
        return new Expr.Row(
                values,
                fields.stream().map(OutputColumn::name).toList(),
                table.whole() == Scope.WholeRow.OPTIONAL_RECORD,
                table.rowType());
    }

    /// The item of FROM whose row of columns the expression names; else null.
    Scope.@Nullable Table tableOf(Expression expression) {
        String alias =
                switch (expression) {
                    case Expression.Star star when star.qualifier().size() == 1 ->
                            star.qualifier().getFirst();
                    case Expression.ColumnReference name
                            when name.parts().size() == 1 && expressions.lookup(name) == null ->
                            name.last();
                    default -> null;
                };
        Scope.Table table =
                alias == null
                        ? null
                        : expressions.scope().findTable(null, alias, expression.position());
        return table == null || table.whole() == Scope.WholeRow.VALUE ? null : table;
    }

    /// Fields and subscripts, from left to right.
    Expr indirection(Expression.Indirection indirection) {
        Expr value = expressions.bind(indirection.base());
        DeclaredType declared = binding.declaredType(indirection.base());
        List<Accessor> rest = indirection.accessors();
        Scope.Column column = columnOfWholeRow(indirection);
        if (column != null) {
            value = expressions.placed(column, indirection.position());
            declared = column.declared();
            rest = rest.subList(1, rest.size());
        }
        Expr base = value;
        while (!rest.isEmpty()) {
            int steps = 1;
            if (rest.getFirst() instanceof Accessor.Field field) {
                String name = nameOf(field, value.type());
                List<OutputColumn> fields =
                        declared.fields().isEmpty()
                                ? declared.fieldsOf(value.type(), binding.context().schema())
                                : declared.fields();
                try {
                    value = FieldAccess.of(value, declared, name, field.position());
                } catch (QuorateException noField) {
                    int index = indirection.accessors().size() - rest.size();
                    return new AttributeCalls(expressions)
                            .ofValue(indirection, index, name, noField);
                }
                declared =
                        fields.stream()
                                .filter(each -> each.name().equals(name))
                                .map(each -> each.declared().ofColumn())
                                .findFirst()
                                .orElse(DeclaredType.PLAIN);
            } else {
                steps = SubscriptBinder.leadingSubscripts(rest);
                value =
                        new SubscriptBinder(expressions, coercer)
                                .bind(value, rest.subList(0, steps), indirection.base().position());
                Schema schema = binding.context().schema();
                long element = PolymorphicDomains.elementOf(declared.domain(), schema);
                declared =
                        declared.withoutStructure(value.type(), schema)
                                .withDomain(
                                        value.type().isArray()
                                                ? PolymorphicDomains.arrayOf(element, schema)
                                                : element);
            }
            rest = rest.subList(steps, rest.size());
        }
        binding.declare(indirection, declared);
        // The other fields of a row constructor also decide to which query an aggregate belongs.
        return base instanceof Expr.Row
                        && column == null
                        && !(value instanceof Expr.Row)
                        && !expressions.place().isDefinition()
                        && !Exprs.any(base, Exprs::returnsSet)
                        && !Coercer.isUnknown(value)
                ? Exprs.withUnused(value, base)
                : value;
    }

    /// `(t).a` is `t.a`, also under column aliases, which the row itself does not take.
    private Scope.@Nullable Column columnOfWholeRow(Expression.Indirection indirection) {
        Scope.Table table = tableOf(indirection.base());
        return table != null && indirection.accessors().getFirst() instanceof Accessor.Field field
                ? table.columns().stream()
                        .filter(column -> column.name().equals(field.name()))
                        .findFirst()
                        .orElse(null)
                : null;
    }

    private String nameOf(Accessor.Field field, SqlType record) {
        binding.record(found -> found.field(field, record));
        BoundSql.FieldId id = BoundSql.FieldId.parse(field.name());
        return id == null ? field.name() : BoundForms.fieldName(id, binding.context().schema());
    }
}
