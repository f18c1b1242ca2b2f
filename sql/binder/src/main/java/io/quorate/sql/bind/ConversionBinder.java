package io.quorate.sql.bind;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.BoundConversion;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.query.Domains;
import io.quorate.sql.bind.query.ExpressionBinder;
import io.quorate.sql.bind.query.TableExpressions;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.type.CastContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Binds how the rows of a table become those of its next version.
final class ConversionBinder {
    private final Binding binding;
    private final TableExpressions tableExpressions;
    private final Domains domains;
    private final Coercer coercer;

    ConversionBinder(Binding binding) {
        this.binding = binding;
        this.tableExpressions = new TableExpressions(binding);
        this.domains = new Domains(binding);
        this.coercer = new Coercer(binding);
    }

    /// @param using as in [Binder#conversion]
    BoundConversion bind(
            TableDescriptor before, TableDescriptor after, Map<Integer, Expression> using) {
        List<Expr> columns = new ArrayList<>();
        for (ColumnDescriptor column : after.columns()) {
            columns.add(value(column, before, using));
        }
        return withConstraints(before, after, columns);
    }

    /// See [Binder#revalidation].
    BoundConversion revalidation(TableDescriptor table) {
        Domains stored = Domains.ofStoredValues(binding);
        List<Expr> columns = new ArrayList<>();
        for (ColumnDescriptor column : table.columns()) {
            columns.add(
                    column.isHidden() && column.isGenerated()
                            ? Expr.Constant.nullOf(column.type())
                            : stored.checked(
                                    new Expr.ColumnRef(columns.size(), column.type()), column));
        }
        // A generated column would otherwise be checked again, as a new value.
        TableDescriptor plain =
                table.withColumns(
                        table.columns().stream()
                                .map(column -> column.isGenerated() ? column.withDomain(0) : column)
                                .toList(),
                        table.nextColumnId());
        return withConstraints(table, plain, columns);
    }

    private BoundConversion withConstraints(
            TableDescriptor before, TableDescriptor after, List<Expr> columns) {
        // Existing rows are exempt from NOT VALID constraints.
        List<CheckDescriptor> validated =
                after.checks().stream().filter(CheckDescriptor::validated).toList();
        return new BoundConversion(
                before,
                after,
                columns,
                tableExpressions.generatedOf(after),
                tableExpressions.checksOf(after.withChecks(validated)));
    }

    private Expr value(
            ColumnDescriptor column, TableDescriptor before, Map<Integer, Expression> using) {
        if (column.isGenerated()) {
            return Expr.Constant.nullOf(column.type());
        }
        int position = before.positionOf(column.id());
        if (position < 0) {
            return domains.checked(tableExpressions.defaultOf(column), column);
        }
        ColumnDescriptor old = before.columns().get(position);
        Expression written = using.get(column.id());
        if (written == null
                && old.type().equals(column.type())
                && old.domain() == column.domain()) {
            return new Expr.ColumnRef(position, old.type());
        }
        Expr value =
                written == null
                        ? new Expr.ColumnRef(position, old.type())
                        : new ExpressionBinder(
                                        binding, tableExpressions.scopeOf(before), Place.TRANSFORM)
                                .bind(written);
        Expr coerced = coercer.toOrNull(value, column.type(), CastContext.ASSIGNMENT, 0);
        if (coerced == null) {
            throw noCast(column, written != null);
        }
        return domains.checked(coerced, column);
    }

    private static QuorateException noCast(ColumnDescriptor column, boolean isWritten) {
        String name = column.name();
        String type = column.type().format();
        String what = isWritten ? "result of USING clause for column" : "column";
        return new QuorateException(
                        ErrorCode.DATATYPE_MISMATCH,
                        what + " \"" + name + "\" cannot be cast automatically to type " + type)
                .withHint(
                        isWritten
                                ? "You might need to add an explicit cast."
                                : "You might need to specify \"USING "
                                        + Identifiers.quote(name)
                                        + "::"
                                        + type
                                        + "\".");
    }

    /// Throws 42804 where the default of a column has no way into its new type.
    void checkDefault(ColumnDescriptor old, ColumnDescriptor column) {
        Expr value = tableExpressions.defaultOf(old);
        Check.that(!old.isGenerated(), "a generated column has no default");
        if (new Coercer(binding, Place.DEFAULT)
                        .toOrNull(value, column.type(), CastContext.ASSIGNMENT, 0)
                == null) {
            throw new QuorateException(
                    ErrorCode.DATATYPE_MISMATCH,
                    "default for column \""
                            + column.name()
                            + "\" cannot be cast automatically to type "
                            + column.type().format());
        }
    }
}
