package io.quorate.sql.ddl.table;

import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.part.NotNullDescriptor;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Condition;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.TableStatement.ColumnDefinition;
import io.quorate.sql.parse.ast.build.Expressions;
import io.quorate.sql.parse.ast.build.Trees;
import org.jspecify.annotations.Nullable;

/// Replaces the constraints of PostgreSQL 18 that cannot be stored, each with a notice. The catalogs
/// of version 15 cannot show a NOT NULL that is NOT VALID or NO INHERIT, so it becomes a CHECK there.
/// Before cluster version 6 it does so in every database, and a NOT ENFORCED constraint is left out.
public record ConstraintFallbacks(DdlSession session) {
    public TableStatement rewrite(TableStatement statement) {
        return (TableStatement) Trees.mapChildren(statement, part -> rewrite(part, null));
    }

    /// @param column whose definition holds the node
    private Node rewrite(Node node, @Nullable Name column) {
        return switch (node) {
            case AlterAction.AddConstraint _,
                    AlterAction.AddColumn _,
                    TableStatement.TableConstraint _ ->
                    Trees.mapChildren(node, part -> rewrite(part, null));
            case ColumnDefinition definition ->
                    Trees.mapChildren(node, part -> rewrite(part, definition.name()));
            case Constraint.NotNullOn written when needsCheck(written) ->
                    asCheck(written, column == null ? DeclaredNotNulls.columnOf(written) : column);
            case Constraint.NotNullOn written -> {
                noteName(written);
                yield written;
            }
            case Constraint.Check check when check.notEnforced() && !storesStates() ->
                    leftOut(check);
            case Constraint.ForeignKey key when key.notEnforced() && !storesStates() ->
                    leftOut(key);
            default -> node;
        };
    }

    /// Turns ADD NOT NULL with NOT VALID or NO INHERIT into a CHECK if the column's own constraint has
    /// another name. PostgreSQL refuses that statement, but earlier releases accepted it.
    public AlterAction besideExisting(AlterAction action, TableDescriptor table) {
        if (action instanceof AlterAction.AddConstraint(Constraint.NotNullOn written, int position)
                && (written.notValid() || written.noInherit())) {
            Name name = written.name();
            Name column = DeclaredNotNulls.columnOf(written);
            NotNullDescriptor existing = table.notNullOn(column.text());
            if (name != null && existing != null && !existing.name().equals(name.text())) {
                return new AlterAction.AddConstraint(asCheck(written, column), position);
            }
        }
        return action;
    }

    private boolean storesStates() {
        return session.changes().allows(ClusterFeature.CONSTRAINT_STATES);
    }

    private static Constraint leftOut(Constraint written) {
        Name name = written.name();
        return new Constraint.WithoutEffect(
                name,
                "NOT ENFORCED constraint" + (name == null ? "" : " \"" + name.text() + "\""),
                written.position());
    }

    private boolean needsCheck(Constraint.NotNullOn written) {
        return (written.notValid() || written.noInherit())
                && !(storesStates() && session.changes().known().has(Difference.NAMED_NOT_NULL));
    }

    private void noteName(Constraint.NotNullOn written) {
        Name name = written.name();
        if (name != null && !session.changes().known().has(Difference.NAMED_NOT_NULL)) {
            session.notice(
                    "01000", "the name of NOT NULL constraint \"" + name.text() + "\" is not kept");
        }
    }

    /// IS NOT NULL would also reject a composite value with a null field.
    private Constraint asCheck(Constraint.NotNullOn written, Name column) {
        session.notice(
                "01000",
                "NOT NULL on column \"%s\" is %s, and so becomes a CHECK constraint"
                        .formatted(column.text(), written.notValid() ? "NOT VALID" : "NO INHERIT"));
        int position = written.position();
        return new Constraint.Check(
                written.name(),
                new Condition.IsDistinct(
                        Expressions.column(column.text()),
                        new Expression.NullLiteral(position),
                        false,
                        position),
                written.noInherit(),
                written.notValid(),
                false,
                position);
    }
}
