package io.quorate.sql.bind.dml;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.BoundStatement.Assignment;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.query.Domains;
import io.quorate.sql.bind.query.ExpressionBinder;
import io.quorate.sql.bind.query.TableExpressions;
import io.quorate.sql.bind.query.Target;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor.Identity;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import io.quorate.sql.parse.ast.Compound;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Expression;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// Binds the SET of UPDATE and of ON CONFLICT DO UPDATE.
final class Assignments {
    private final Binding binding;
    private final TargetNames names;
    private final Target target;
    private final TableDescriptor table;
    private final Scope scope;
    private final Scope.Table changed;
    private final Coercer coercer;
    private final TableExpressions tableExpressions;
    private final List<Assignment> bound = new ArrayList<>();

    /// @param scope what the values may name
    /// @param changed the target in that scope
    Assignments(Binding binding, TargetNames names, Scope scope, Scope.Table changed) {
        this.changed = changed;
        this.binding = binding;
        this.names = names;
        this.target = names.target();
        this.table = target.table();
        this.scope = scope;
        this.coercer = new Coercer(binding);
        this.tableExpressions = new TableExpressions(binding);
    }

    List<Assignment> bind(List<DataStatement.Assignment> written) {
        for (DataStatement.Assignment assignment : written) {
            assign(assignment);
        }
        Domains domains = new Domains(binding);
        List<Assignment> checked = new ArrayList<>();
        for (Assignment each : bound) {
            ColumnDescriptor column = table.columns().get(each.position());
            checked.add(
                    new Assignment(
                            each.position(), domains.checkedAsWritten(each.value(), column)));
        }
        return checked;
    }

    private void assign(DataStatement.Assignment assignment) {
        switch (assignment) {
            case DataStatement.Assignment.Single single -> assign(single.target(), single.value());
            case DataStatement.Assignment.Multiple multiple -> {
                switch (multiple.source()) {
                    case Compound.Row written -> {
                        Compound.Row row =
                                new ExpressionBinder(binding, scope, Place.UPDATE)
                                        .expanded(written);
                        requireWidth(multiple, row.elements().size());
                        for (int i = 0; i < row.elements().size(); i++) {
                            assign(multiple.targets().get(i), row.elements().get(i));
                        }
                    }
                    case Compound.ScalarQuery query -> assign(multiple, query);
                    default ->
                            throw Errors.error(
                                    ErrorCode.FEATURE_NOT_SUPPORTED,
                                    "source for a multiple-column UPDATE item must be a sub-SELECT or"
                                            + " ROW() expression",
                                    multiple.source().position());
                }
            }
        }
    }

    private static void requireWidth(DataStatement.Assignment.Multiple assignment, int width) {
        if (width != assignment.targets().size()) {
            throw Errors.error(
                    ErrorCode.SYNTAX_ERROR,
                    "number of columns does not match number of values",
                    assignment.source().position());
        }
    }

    private void assign(
            DataStatement.Assignment.Multiple assignment, Compound.ScalarQuery written) {
        ExpressionBinder expressions = new ExpressionBinder(binding, scope, Place.UPDATE);
        List<Expr> values =
                expressions
                        .subqueries(written.position())
                        .columns(written.query(), expressions, written.position());
        requireWidth(assignment, values.size());
        for (int i = 0; i < values.size(); i++) {
            Expr value = values.get(i);
            assign(assignment.targets().get(i), written, _ -> value);
        }
    }

    private void assign(DataStatement.Target written, Expression expression) {
        assign(written, expression, binder -> binder.bind(expression));
    }

    /// @param valueOf makes the value of what is no DEFAULT
    private void assign(
            DataStatement.Target written,
            Expression expression,
            Function<ExpressionBinder, Expr> valueOf) {
        int ordinal = names.ordinal(written);
        int position = target.position(ordinal, Target.Verb.UPDATE, written.position());
        binding.needs(Right.UPDATE, target.named().oid(), target.number(ordinal));
        ColumnDescriptor column = table.columns().get(position);
        if (!written.accessors().isEmpty()) {
            assignPart(position, ordinal, written, valueOf);
            return;
        }
        if (bound.stream().anyMatch(each -> each.position() == position)) {
            throw Errors.error(
                    ErrorCode.SYNTAX_ERROR,
                    "multiple assignments to same column \"" + column.name() + "\"",
                    written.position());
        }
        if (expression instanceof Expression.Default) {
            bound.add(new Assignment(position, tableExpressions.defaultOf(column)));
            return;
        }
        if (column.isGenerated()) {
            throw Errors.error(
                            ErrorCode.GENERATED_ALWAYS,
                            "column \"" + column.name() + "\" can only be updated to DEFAULT",
                            written.position())
                    .withDetail("Column \"" + column.name() + "\" is a generated column.");
        }
        if (column.identity() == Identity.ALWAYS && binding.isForExecution()) {
            throw Errors.error(
                            ErrorCode.GENERATED_ALWAYS,
                            "column \"" + column.name() + "\" can only be updated to DEFAULT",
                            written.position())
                    .withDetail(
                            "Column \""
                                    + column.name()
                                    + "\" is an identity column defined as GENERATED ALWAYS.");
        }
        Expr value = valueOf.apply(new ExpressionBinder(binding, scope, Place.UPDATE));
        bound.add(
                new Assignment(
                        position,
                        coercer.toColumn(
                                value, column.type(), column.name(), expression.position())));
    }

    /// Several parts of a column are set one after the other.
    private void assignPart(
            int position,
            int ordinal,
            DataStatement.Target written,
            Function<ExpressionBinder, Expr> valueOf) {
        Expr column = changed.row().get(ordinal).expr();
        int before = -1;
        for (int i = 0; i < bound.size(); i++) {
            before = bound.get(i).position() == position ? i : before;
        }
        Expr old = before < 0 ? column : bound.get(before).value();
        ExpressionBinder expressions = new ExpressionBinder(binding, scope, Place.UPDATE);
        Expr value =
                new PartAssignmentBinder(expressions, coercer)
                        .assigned(old, written, valueOf.apply(expressions));
        Assignment assignment = new Assignment(position, value);
        if (before < 0) {
            bound.add(assignment);
        } else {
            bound.set(before, assignment);
        }
    }
}
