package io.quorate.sql.stored;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.CollationDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The names of collations: as clients write them, as bound SQL has them, and as users see them.
public final class CollationNames {

    private CollationNames() {}

    /// The collation of a COLLATE clause for values of a type; null where the clause has no effect, as `"C"` on a
    /// number, which older releases accept. Throws 42804 for any other collation there.
    public static @Nullable Collation resolveFor(
            SqlType type, QualifiedName name, Schema schema, List<String> searchPath) {
        CollationDescriptor found = require(name, schema, searchPath);
        if (Collation.appliesTo(type)) {
            return found.collation();
        }
        if (Collations.isOlderName(found.name())) {
            return null;
        }
        throw Collation.notSupportedBy(type).withPosition(name.position());
    }

    public static CollationDescriptor require(
            QualifiedName name, Schema schema, List<String> searchPath) {
        CollationDescriptor found = find(name, schema, searchPath);
        if (found == null) {
            throw missing(name, schema).withPosition(name.position());
        }
        return found;
    }

    public static @Nullable CollationDescriptor find(
            QualifiedName name, Schema schema, List<String> searchPath) {
        long oid = BoundSql.collationOid(name);
        return oid >= 0
                ? schema.collation(oid)
                : Collations.find(namespaceOf(name), name.last(), schema, searchPath);
    }

    private static @Nullable String namespaceOf(QualifiedName name) {
        return name.qualifier().isEmpty() ? null : name.qualifier().getLast();
    }

    private static QuorateException missing(QualifiedName name, Schema schema) {
        String namespace = namespaceOf(name);
        if (namespace != null
                && BoundSql.collationOid(name) < 0
                && !schema.hasNamespace(namespace)) {
            return new QuorateException(
                    ErrorCode.INVALID_SCHEMA_NAME, "schema \"" + namespace + "\" does not exist");
        }
        return undefined(name);
    }

    public static QuorateException undefined(QualifiedName name) {
        return new QuorateException(
                ErrorCode.UNDEFINED_OBJECT,
                "collation \"%s\" for encoding \"UTF8\" does not exist"
                        .formatted(String.join(".", name.parts())));
    }

    /// The name in bound SQL, which no search path affects.
    static QualifiedName bound(QualifiedName written, long oid) {
        return CollationDescriptor.isPredefined(oid)
                ? new QualifiedName(List.of(Schema.PG_CATALOG, written.last()), 0)
                : BoundSql.collationName(oid);
    }

    /// A name that the search path resolves to it.
    public static QualifiedName shown(
            CollationDescriptor collation, Schema schema, List<String> searchPath) {
        return new QualifiedName(
                Collations.isVisible(collation, schema, searchPath)
                        ? List.of(collation.name())
                        : List.of(collation.schema(), collation.name()),
                0);
    }

    /// As [#shown], in SQL.
    public static String quoted(Collation collation, Schema schema, List<String> searchPath) {
        return Identifiers.quote(
                shown(Collations.describe(collation, schema), schema, searchPath).parts());
    }
}
