package io.quorate.sql.ddl.resolve;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.listing.DefaultNames;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.ddl.schema.RunningScript;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.kind.Persistence;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Names of new objects: where a written one goes, and the ones PostgreSQL makes up.
public final class ObjectNames {

    private final Schema schema;
    private final Set<String> given = new TreeSet<>();

    /// Names given by this object count as taken, too.
    public ObjectNames(Schema schema) {
        this.schema = schema;
    }

    /// The schema a written name asks for; null where it names none. 0A000 for another database.
    public static @Nullable String schemaOf(QualifiedName name) {
        return switch (name.parts().size()) {
            case 1 -> null;
            case 2 -> name.parts().getFirst();
            case 3 -> name.parts().get(1);
            default ->
                    throw new QuorateException(
                                    ErrorCode.SYNTAX_ERROR,
                                    "improper qualified name (too many dotted names): "
                                            + String.join(".", name.parts()))
                            .withPosition(name.position());
        };
    }

    /// `table_column_label`, shortened to fit and numbered where it is taken.
    public String choose(String inSchema, String table, String columns, String label) {
        return DefaultNames.choose(
                table, columns, label, name -> !schema.isTaken(inSchema, name) && given.add(name));
    }

    /// As [#choose] for a constraint without an index, which shares its name with other constraints
    /// only.
    public String chooseConstraint(String inSchema, String table, String columns, String label) {
        return DefaultNames.choose(
                table,
                columns,
                label,
                name -> !schema.hasConstraint(inSchema, name) && given.add(name));
    }

    /// Takes a written name, 42P07 where it is taken.
    public String take(String inSchema, String name) {
        if (schema.isTaken(inSchema, name) || !given.add(name)) {
            throw DdlErrors.relationExists(name);
        }
        return name;
    }

    /// Returns the schema for a new relation, which may be the session's temporary one.
    public static String creationSchema(
            QualifiedName name, Persistence persistence, CatalogSession session) {
        String written = schemaOf(name);
        boolean isTemporary = persistence == Persistence.TEMPORARY;
        if (isTemporary && written != null && !written.equals(Schema.TEMPORARY)) {
            throw new QuorateException(
                    ErrorCode.INVALID_TABLE_DEFINITION,
                    "cannot create temporary relation in non-temporary schema");
        }
        return isTemporary || Schema.TEMPORARY.equals(written)
                ? session.changes().temporary().namespace()
                : creationSchema(name, session);
    }

    /// Returns the schema for a new object that cannot be temporary.
    public static String creationSchema(QualifiedName name, CatalogSession session) {
        String written = schemaOf(name);
        String schema = written == null ? session.creationSchema() : written;
        if (schema.equals(Schema.PG_CATALOG) || schema.equals("information_schema")) {
            throw new QuorateException(
                    ErrorCode.INSUFFICIENT_PRIVILEGE, "permission denied for schema " + schema);
        }
        DdlErrors.requireSchema(schema, session.changes().known(), name.position());
        return schema;
    }

    /// Checks that a new relation can take a name. Returns false, after a notice, if the name is
    /// taken and the statement has IF NOT EXISTS.
    public static boolean isFree(
            String inSchema, String name, boolean ifNotExists, CatalogSession session) {
        if (!session.changes().known().isTaken(inSchema, name)) {
            return true;
        }
        String message = "relation \"" + name + "\" already exists";
        if (!ifNotExists) {
            throw new QuorateException(ErrorCode.DUPLICATE_TABLE, message);
        }
        Schema known = session.changes().known();
        Relation relation = known.find(inSchema, name, List.of());
        RunningScript.requireMember(
                relation == null
                        ? known.findSequence(inSchema, name, List.of())
                        : known.object(relation.oid()),
                session);
        session.notice("42P07", message + ", skipping");
        return false;
    }
}
