package io.quorate.sql.bind.query;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.nested.Variables;
import io.quorate.sql.nested.Variables.Variable;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.type.RowTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Resolves the names of a routine's variables in one of its statements.
final class VariableReferences {
    private final Binding binding;
    private final Variables variables;
    private final Scope scope;

    private VariableReferences(Binding binding, Variables variables, Scope scope) {
        this.binding = binding;
        this.variables = variables;
        this.scope = scope;
    }

    /// Null outside routines, and in the views, defaults and constraints that a statement reaches.
    static @Nullable VariableReferences of(ExpressionBinder expressions) {
        Binding binding = expressions.binding();
        Variables variables = binding.parameters().variables();
        return variables == null
                        || (binding.readsStoredQuery() && !binding.readsBoundBody())
                        || expressions.place().isDefinition()
                ? null
                : new VariableReferences(binding, variables, expressions.scope());
    }

    Expr numbered(Expression.Parameter parameter) {
        Variable variable = variables.find(parameter.number());
        if (variable == null) {
            throw Expr.Parameter.undefined(parameter.number()).withPosition(parameter.position());
        }
        binding.declare(parameter, variable.declared());
        return binding.parameters().reference(variable);
    }

    /// The variable or the column that a name means; null for neither.
    Scope.@Nullable Column lookup(
            Expression.ColumnReference reference, Supplier<Scope.@Nullable Column> columns) {
        if (binding.readsBoundBody()) {
            return columns.get();
        }
        List<String> name = reference.parts();
        Variable variable = variables.find(name, false);
        if (variable == null) {
            Scope.Column column = columns.get();
            variable = column == null ? variables.find(name, true) : null;
            return variable == null
                    ? column
                    : columnOf(reference.last(), recorded(reference, variable));
        }
        if (variables.precedence() == Variables.Precedence.VARIABLE) {
            return columnOf(reference.last(), recorded(reference, variable));
        }
        Scope.Column column = columns.get();
        if (column == null && (name.size() > 1 || !isTable(name, reference.position()))) {
            return columnOf(reference.last(), recorded(reference, variable));
        }
        if (variables.precedence() == Variables.Precedence.NEITHER) {
            throw ambiguous(String.join(".", name), reference.position());
        }
        return column;
    }

    /// `variable.*` as one value; null if it means a table or nothing.
    @Nullable Expr whole(Expression.Star star) {
        Variable record = recordOf(star);
        if (record == null) {
            return null;
        }
        binding.declare(star, record.declared());
        return binding.parameters().reference(record);
    }

    /// The fields of `variable.*`; null if it means a table or nothing.
    @Nullable List<Scope.Column> fields(Expression.Star star) {
        Variable record = recordOf(star);
        if (record == null) {
            return null;
        }
        if (record.declared().fields().isEmpty() && RowTypes.fieldsOf(record.type()) == null) {
            // The language may know why it has no fields.
            List<String> name = new ArrayList<>(star.qualifier());
            name.add("*");
            variables.find(name, true);
        }
        List<Scope.Column> fields = new ArrayList<>();
        for (OutputColumn field :
                RowBinder.fieldsOf(
                        Expr.Constant.nullOf(record.type()),
                        record.declared(),
                        binding,
                        star.position())) {
            fields.add(
                    columnOf(
                            field.name(),
                            new Variable(
                                    record.slot(),
                                    fields.size(),
                                    field.type(),
                                    field.declared(),
                                    record.shape())));
        }
        return fields;
    }

    private @Nullable Variable recordOf(Expression.Star star) {
        List<String> name = star.qualifier();
        Variable record =
                name.isEmpty() || binding.readsBoundBody() ? null : variables.find(name, false);
        if (record == null
                || record.field() != Variable.WHOLE
                || record.type().kind() != TypeKind.RECORD) {
            return null;
        }
        if (!isTable(name, star.position())) {
            return recorded(star, record);
        }
        return switch (variables.precedence()) {
            case VARIABLE -> record;
            case COLUMN -> null;
            case NEITHER -> throw ambiguous(String.join(".", name) + ".*", star.position());
        };
    }

    /// Records the parameter of a body that is being stored, which refers to it by number.
    private Variable recorded(Expression reference, Variable variable) {
        binding.record(found -> {
            int number = variable.slot() + 1;
            SqlType type = Check.present(variables.find(number), "it is a parameter").type();
            found.parameter(
                    reference,
                    number,
                    variable.field() == Variable.WHOLE
                            ? null
                            : new BoundSql.FieldId(
                                    type.oid(), type.fields().get(variable.field()).number()));
        });
        return variable;
    }

    private boolean isTable(List<String> name, int position) {
        String schema = name.size() > 1 ? name.get(name.size() - 2) : null;
        for (Scope each = scope; each != null; each = each.closure().outer()) {
            if (each.findHere(schema, name.getLast(), position) != null) {
                return true;
            }
        }
        return false;
    }

    private Scope.Column columnOf(String name, Variable variable) {
        return new Scope.Column(
                name,
                binding.parameters().reference(variable),
                0,
                0,
                null,
                null,
                variable.declared().ofColumn());
    }

    private static QuorateException ambiguous(String name, int position) {
        return Errors.error(
                        ErrorCode.AMBIGUOUS_COLUMN,
                        "column reference \"" + name + "\" is ambiguous",
                        position)
                .withDetail("It could refer to either a PL/pgSQL variable or a table column.");
    }
}
