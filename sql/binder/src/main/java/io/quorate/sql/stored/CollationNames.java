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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The names of collations: as clients write them, as bound SQL has them, and as users see them.
public final class CollationNames {

    /// The locales of an operating system, such as `en_US.utf8`.
    private static final Pattern SYSTEM_LOCALE =
            Pattern.compile("([a-z]{2,3})_([A-Z]{2})([.@].*)?");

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
        return SYSTEM_LOCALE.matcher(name.last()).matches()
                ? systemLocale(name.last())
                : undefined(name);
    }

    public static QuorateException undefined(QualifiedName name) {
        return new QuorateException(
                ErrorCode.UNDEFINED_OBJECT,
                "collation \"%s\" for encoding \"UTF8\" does not exist"
                        .formatted(String.join(".", name.parts())));
    }

    /// 0A000. ICU's order differs from the C library's, so it is not taken in its place.
    public static QuorateException systemLocale(String locale) {
        Matcher parts = SYSTEM_LOCALE.matcher(locale);
        String tag = parts.matches() ? parts.group(1) + "-" + parts.group(2) : "und";
        return new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "the libc locale \"" + locale + "\" is not supported")
                .withHint("Use an ICU collation, such as \"" + tag + "-x-icu\".");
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
