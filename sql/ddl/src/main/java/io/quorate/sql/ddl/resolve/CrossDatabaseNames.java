package io.quorate.sql.ddl.resolve;

import io.quorate.sql.catalog.Schema;
import io.quorate.sql.parse.ast.Constraint;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.Statement;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import java.util.HashSet;
import java.util.Set;

/// Refuses `database.schema.object` for any database but the session's, as PostgreSQL does.
public final class CrossDatabaseNames {
    /// Their names are those of a table or domain with one more part.
    private static final Set<ObjectKind> OF_PARTS =
            Set.of(
                    ObjectKind.COLUMN,
                    ObjectKind.CONSTRAINT,
                    ObjectKind.DOMAIN_CONSTRAINT,
                    ObjectKind.TRIGGER,
                    ObjectKind.RULE,
                    ObjectKind.POLICY);

    private CrossDatabaseNames() {}

    /// For the names in a statement that has no plan. The binder checks those in queries.
    public static void refuseIn(Statement statement, Schema schema) {
        Set<QualifiedName> ofParts = new HashSet<>();
        Trees.walk(
                statement,
                node -> {
                    switch (node) {
                        case ObjectStatement.CommentOn comment
                                when OF_PARTS.contains(comment.kind()) ->
                                ofParts.add(comment.name());
                        case ObjectStatement.Drop drop when OF_PARTS.contains(drop.kind()) ->
                                ofParts.addAll(drop.names());
                        case Constraint.SequenceOption.OwnedBy owned when owned.column() != null ->
                                ofParts.add(owned.column());
                        case QualifiedName name ->
                                schema.refuseOtherDatabase(
                                        ofParts.contains(name) ? name.qualifier() : name.parts());
                        default -> {
                            // Has no name of its own.
                        }
                    }
                });
    }
}
