package io.quorate.sql.ddl;

import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.TableStatement.ColumnDefinition;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Orders the subcommands of one ALTER TABLE as PostgreSQL 15 does: by pass, and within a pass as written.
final class AlterPasses {
    private enum Pass {
        DROPS,
        TYPES,
        NEW_COLUMNS,
        NOT_NULL,
        ADOPTED_INDEXES,
        NEW_INDEXES,
        DEFAULTS,
        /// The checks and foreign keys of new columns, which may need any other new column or key.
        COLUMN_CONSTRAINTS,
        TABLE_CONSTRAINTS,
        OTHERS
    }

    /// @param actions one subcommand, or all type changes, which share a rewrite
    /// @param only whether ONLY applies. A new column's constraints reach every table that has gained the column
    record Step(List<AlterAction> actions, boolean only) {}

    private final Map<Pass, List<AlterAction>> pending = new EnumMap<>(Pass.class);
    private final boolean only;
    private final Predicate<String> hasColumn;

    /// @param hasColumn whether the table has a column after the steps so far
    AlterPasses(TableStatement.AlterTable statement, Predicate<String> hasColumn) {
        this.only = statement.only();
        this.hasColumn = hasColumn;
        statement.actions().forEach(action -> pendingIn(passOf(action)).add(action));
    }

    /// Null after the last. The previous step must have been applied.
    @Nullable Step next() {
        for (Pass pass : Pass.values()) {
            List<AlterAction> actions = pendingIn(pass);
            if (actions.isEmpty()) {
                continue;
            }
            if (pass == Pass.TYPES) {
                pending.remove(pass);
                return new Step(actions, only);
            }
            AlterAction action = actions.removeFirst();
            if (action instanceof AlterAction.AddColumn add
                    && !hasColumn.test(add.column().name().text())) {
                action = split(add);
            }
            return new Step(List.of(action), only && pass != Pass.COLUMN_CONSTRAINTS);
        }
        return null;
    }

    private static Pass passOf(AlterAction action) {
        return switch (action) {
            case AlterAction.DropColumn _,
                    AlterAction.DropConstraint _,
                    AlterAction.DropDefault _,
                    AlterAction.DropNotNull _,
                    AlterAction.DropExpression _,
                    AlterAction.DropIdentity _ ->
                    Pass.DROPS;
            case AlterAction.AlterType _ -> Pass.TYPES;
            case AlterAction.AddColumn _ -> Pass.NEW_COLUMNS;
            case AlterAction.SetNotNull _, AlterAction.AddConstraint(Constraint.NotNullOn _, _) ->
                    Pass.NOT_NULL;
            case AlterAction.AddConstraint(Constraint.Key key, _) ->
                    key.usingIndex() == null ? Pass.NEW_INDEXES : Pass.ADOPTED_INDEXES;
            case AlterAction.AddConstraint(Constraint.Exclude _, _) -> Pass.NEW_INDEXES;
            case AlterAction.SetDefault _, AlterAction.AddIdentity _ -> Pass.DEFAULTS;
            case AlterAction.AddConstraint _ -> Pass.TABLE_CONSTRAINTS;
            default -> Pass.OTHERS;
        };
    }

    /// Moves the checks and foreign keys of a new column to their own pass, and returns the rest.
    private AlterAction split(AlterAction.AddColumn add) {
        ColumnDefinition column = add.column();
        List<Constraint> kept = new ArrayList<>();
        for (Constraint constraint : column.constraints()) {
            switch (constraint) {
                case Constraint.Check check -> postpone(check);
                case Constraint.ForeignKey key -> postpone(onColumn(key, column.name()));
                default -> kept.add(constraint);
            }
        }

        return new AlterAction.AddColumn(
                add.ifNotExists(),
                new ColumnDefinition(
                        column.name(), column.type(), column.collation(), kept, column.position()),
                add.position());
    }

    private void postpone(Constraint constraint) {
        pendingIn(Pass.COLUMN_CONSTRAINTS)
                .add(new AlterAction.AddConstraint(constraint, constraint.position()));
    }

    private static Constraint onColumn(Constraint.ForeignKey key, Name column) {
        return new Constraint.ForeignKey(
                key.name(),
                List.of(column),
                key.table(),
                key.referenced(),
                key.match(),
                key.onUpdate(),
                key.onDelete(),
                key.deferral(),
                key.notValid(),
                key.notEnforced(),
                key.position());
    }

    private List<AlterAction> pendingIn(Pass pass) {
        return pending.computeIfAbsent(pass, _ -> new ArrayList<>());
    }
}
