package io.quorate.sql.ddl.table;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.access.StatementPrivileges;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.listing.DefaultNames;
import io.quorate.sql.catalog.part.NotNullDescriptor;
import io.quorate.sql.ddl.resolve.CrossDatabaseNames;
import io.quorate.sql.ddl.resolve.ObjectNames;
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
/// A NOT ENFORCED constraint is left out if it is invalid, because release 0.5.0 accepted any.
public record ConstraintFallbacks(DdlSession session) {
    /// The SQLSTATEs that blame a definition, and not the transaction or the cluster.
    private static final Pattern INVALID = Pattern.compile("(?:0A|22|3F|42)...|55000");

    private static final Pattern DEFAULT_NOT_NULL_NAME = Pattern.compile(".*_not_null\\d*");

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
            case Constraint written when written.notEnforced() -> permitted(written);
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
            if (!notEnforced || !blamesDefinition(error)) {
                throw error;
            }
            noteLeftOut(name, error);
        }
    }

    /// Notifies the client that a NOT ENFORCED constraint is left out.
    public void noteLeftOut(@Nullable Name name, QuorateException reason) {
        session.notice("01000", subject(name) + " is not kept: " + reason.message());
    }

    /// Leaves a NOT ENFORCED constraint out unless the role may use all that it names.
    private Constraint permitted(Constraint written) {
        try {
            Schema schema = session.changes().known();
            CrossDatabaseNames.refuseIn(written, schema);
            if (written instanceof Constraint.ForeignKey key) {
                var _ = ObjectNames.schemaOf(key.table());
            }
            new StatementPrivileges(schema, session.searchPath(), session.principal())
                    .checkClauses(written);
            return written;
        } catch (QuorateException error) {
            if (!blamesDefinition(error)) {
                throw error;
            }
            return new Constraint.WithoutEffect(
                    written.name(),
                    "%s (%s)".formatted(subject(written.name()), error.message()),
                    written.position());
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

    /// Turns DROP CONSTRAINT of a NOT NULL that the primary key needs into a change to its default name, unless it has such a
    /// name. PostgreSQL refuses that statement, but under release 0.5.0 the constraint could be a CHECK beside the key's own.
    public AlterAction underPrimaryKey(AlterAction action, TableDescriptor table) {
        if (!(action instanceof AlterAction.DropConstraint drop)) {
            return action;
        }
        NotNullDescriptor dropped = table.notNullNamed(drop.name().text());
        if (dropped == null
                || !table.primaryKeyColumnIds().contains(dropped.columnId())
                || DEFAULT_NOT_NULL_NAME.matcher(dropped.name()).matches()) {
            return action;
        }
        Schema schema = session.changes().known();
        String column = table.columnOf(dropped).name();
        String name =
                DefaultNames.choose(
                        table.name(),
                        column,
                        "not_null",
                        each -> !schema.hasConstraint(table.schema(), each));
        session.notice(
                "01000",
                "column \"%s\" is in a primary key, so its NOT NULL constraint stays as \"%s\""
                        .formatted(column, name));
        return new AlterAction.RenameConstraint(drop.name(), new Name(name, 0), drop.position());
    }

    static boolean blamesDefinition(QuorateException error) {
        return INVALID.matcher(error.sqlState()).matches();
    }

    private static String subject(@Nullable Name name) {
        return "NOT ENFORCED constraint" + (name == null ? "" : " \"" + name.text() + "\"");
    }

    private boolean needsCheck(Constraint.NotNullOn written) {
        return (written.notValid() || written.noInherit())
                && !session.changes().known().has(Difference.NAMED_NOT_NULL);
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
