package io.quorate.sql.ddl.table;

import io.quorate.common.error.QuorateException;
import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.access.StatementPrivileges;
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
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Replaces the constraints of PostgreSQL 18 that cannot be stored, each with a notice. The catalogs
/// of version 15 cannot show a NOT NULL that is NOT VALID or NO INHERIT, so it becomes a CHECK there.
/// Before cluster version 6 it does so in every database, and a NOT ENFORCED constraint is left out.
/// Later that is left out only if it is invalid, because release 0.5.0 accepted any.
public record ConstraintFallbacks(DdlSession session) {
    /// The SQLSTATEs that blame a definition, and not the transaction or the cluster.
    private static final Pattern INVALID = Pattern.compile("(?:0A|22|3F|42)...|55000");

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
            case Constraint.ForeignKey key when key.notEnforced() -> permitted(key);
            default -> node;
        };
    }

    /// Runs the definition of a constraint. If one that is NOT ENFORCED is invalid, a notice
    /// replaces the error.
    ///
    /// @param definition changes nothing if it fails
    void define(@Nullable Name name, boolean notEnforced, Runnable definition) {
        try {
            definition.run();
        } catch (QuorateException error) {
            if (!notEnforced || !INVALID.matcher(error.sqlState()).matches()) {
                throw error;
            }
            session.notice("01000", subject(name) + " is not kept: " + error.message());
        }
    }

    /// Leaves a NOT ENFORCED key out unless the role may refer to its target.
    private Constraint permitted(Constraint.ForeignKey key) {
        try {
            new StatementPrivileges(
                            session.changes().known(), session.searchPath(), session.principal())
                    .references(key);
            return key;
        } catch (QuorateException error) {
            if (!INVALID.matcher(error.sqlState()).matches()) {
                throw error;
            }
            return new Constraint.WithoutEffect(
                    key.name(),
                    "%s (%s)".formatted(subject(key.name()), error.message()),
                    key.position());
        }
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
        return new Constraint.WithoutEffect(
                written.name(), subject(written.name()), written.position());
    }

    private static String subject(@Nullable Name name) {
        return "NOT ENFORCED constraint" + (name == null ? "" : " \"" + name.text() + "\"");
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
