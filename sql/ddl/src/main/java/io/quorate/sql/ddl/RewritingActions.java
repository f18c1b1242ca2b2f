package io.quorate.sql.ddl;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.table.TableBuilder;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.Expression;
import java.util.List;

/// Tells which actions of ALTER TABLE may rewrite the table, and which ignore its rows. It judges by
/// their syntax, because the table's lock is chosen before they are bound. It therefore misses a new
/// column of a domain.
final class RewritingActions {
    private RewritingActions() {}

    static boolean mayRewrite(AlterAction action, TableDescriptor table) {
        return switch (action) {
            case AlterAction.AlterType _ -> true;
            case AlterAction.AddColumn add ->
                    TableBuilder.serialType(add.column()) != null
                            || add.column().constraints().stream()
                                    .anyMatch(RewritingActions::mayRewrite);
            case AlterAction.AddConstraint add -> mayRewrite(add.constraint());
            case AlterAction.DropConstraint drop ->
                    drop.name().text().equals(table.primary().name());
            default -> false;
        };
    }

    /// Whether every row that the table accepts before the action is valid after it, as it is stored.
    static boolean ignoresRows(AlterAction action, TableDescriptor table) {
        return switch (action) {
            case AlterAction.AddColumn add ->
                    !mayRewrite(add, table) && acceptsOldRows(add.column().constraints());
            case AlterAction.DropConstraint drop -> !mayRewrite(drop, table);
            case AlterAction.SetDefault _,
                    AlterAction.DropDefault _,
                    AlterAction.DropNotNull _,
                    AlterAction.DropColumn _,
                    AlterAction.RenameColumn _,
                    AlterAction.RenameConstraint _,
                    AlterAction.SetTriggers _ ->
                    true;
            default -> false;
        };
    }

    /// Whether the constraints of a new column hold for the value that the old rows get.
    private static boolean acceptsOldRows(List<Constraint> constraints) {
        boolean hasValue =
                constraints.stream()
                        .anyMatch(each ->
                                each instanceof Constraint.Default given
                                        && !(given.value() instanceof Expression.NullLiteral));
        return constraints.stream()
                .allMatch(each ->
                        switch (each) {
                            case Constraint.Null _, Constraint.Default _ -> true;
                            case Constraint.NotNull _ -> hasValue;
                            case Constraint.ForeignKey _ -> !hasValue;
                            default -> false;
                        });
    }

    private static boolean mayRewrite(Constraint constraint) {
        return switch (constraint) {
            case Constraint.Key key -> key.primary();
            case Constraint.Default byDefault -> !isLiteral(byDefault.value());
            case Constraint.Generated _, Constraint.Identity _ -> true;
            default -> false;
        };
    }

    private static boolean isLiteral(Expression value) {
        return switch (value) {
            case Expression.NullLiteral _,
                    Expression.BooleanLiteral _,
                    Expression.NumberLiteral _,
                    Expression.StringLiteral _ ->
                    true;
            default -> false;
        };
    }
}
