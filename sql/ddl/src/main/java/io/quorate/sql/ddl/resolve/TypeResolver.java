package io.quorate.sql.ddl.resolve;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.builtin.LaterBuiltIns;
import io.quorate.sql.parse.Workaround;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeNames;
import io.quorate.sql.type.Typmods;
import io.quorate.sql.type.numeric.NumberText;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The type of a column as it was written.
public final class TypeResolver {
    private TypeResolver() {}

    /// The user's type that is written; null where it is a built-in one or none.
    public static @Nullable TypeDescriptor made(
            TypeName written, Schema schema, List<String> searchPath) {
        List<String> parts = written.name().parts();
        boolean builtIn =
                parts.size() == 1
                        && LaterBuiltIns.meansBuiltInType(parts.getFirst(), schema, searchPath);
        return builtIn
                ? null
                : schema.findTypeOrRowType(
                        ObjectNames.schemaOf(written.name()), parts.getLast(), searchPath);
    }

    /// See [DeclaredDomains].
    public static long declaredOid(TypeName written, Schema schema, List<String> searchPath) {
        return DeclaredDomains.oidOf(made(written, schema, searchPath), written.isArray());
    }

    /// As values have it: for a domain its base type. 42704 where there is no such type.
    public static SqlType resolve(TypeName written, Schema schema, List<String> searchPath) {
        TypeDescriptor made = made(written, schema, searchPath);
        if (made == null) {
            return resolve(written);
        }
        if (Schema.isTemporary(made.schema())) {
            throw temporaryRowType(written.position());
        }
        SqlType type =
                ExtensionTypes.takesModifier(made.oid())
                        ? TypeNames.withModifiers(made.type(), modifiers(written))
                        : made.type();
        if (!written.isArray()) {
            return type;
        }
        if (made instanceof TypeDescriptor.DomainType && made.type().isArray()) {
            throw DdlErrors.unsupported("an array of a domain over an array", written.position());
        }
        return Check.present(SqlType.arrayOf(type), "an enum has a type of arrays");
    }

    /// Throws 0A000 for the row type of a temporary relation, or an array of it.
    public static void refuseTemporary(SqlType type, Schema schema, int position) {
        TypeDescriptor row = schema.rowType(Objects.requireNonNullElse(type.element(), type).oid());
        if (row != null && Schema.isTemporary(row.schema())) {
            throw temporaryRowType(position);
        }
    }

    private static QuorateException temporaryRowType(int position) {
        return DdlErrors.unsupported("the row type of a temporary table here", position)
                .withHint("Create a composite type with the same columns, and use that.");
    }

    /// A built-in type.
    public static SqlType resolve(TypeName written) {
        // An unknown name is reported before its modifiers, as in geometry(point).
        List<Integer> modifiers =
                TypeNames.resolve(spelled(written), List.of()) == null
                        ? List.of()
                        : modifiers(written);
        // The grammar turns the keyword CHAR into bpchar, so this name was quoted.
        SqlType type =
                spelled(written).equals(SqlType.CHAR.name()) && modifiers.isEmpty()
                        ? SqlType.CHAR
                        : TypeNames.resolve(spelled(written), modifiers);
        if (type == null) {
            QuorateException error =
                    new QuorateException(
                                    ErrorCode.UNDEFINED_OBJECT,
                                    "type \""
                                            + String.join(".", written.name().parts())
                                            + "\" does not exist")
                            .withPosition(written.position());
            throw Workaround.suggest(error, "type", written.name().last());
        }
        if (Objects.requireNonNullElse(type.element(), type).sameTypeAs(SqlType.CSTRING)) {
            throw new QuorateException(
                            ErrorCode.INVALID_TABLE_DEFINITION,
                            "pseudo-type cstring cannot be used here")
                    .withPosition(written.position());
        }
        if (written.intervalFields() != null) {
            type = type.withTypmod(Typmods.ofInterval(written.intervalFields().sql(), modifiers));
        }
        if (!written.isArray()) {
            return type;
        }
        SqlType array = SqlType.arrayOf(type);
        if (array == null) {
            throw new QuorateException(
                            ErrorCode.UNDEFINED_OBJECT, "could not find array type for " + type)
                    .withPosition(written.position());
        }
        return array;
    }

    private static String spelled(TypeName written) {
        List<String> parts = written.name().parts();
        boolean known =
                parts.size() == 1 || (parts.size() == 2 && parts.getFirst().equals("pg_catalog"));
        return known ? parts.getLast() : String.join(".", parts);
    }

    private static List<Integer> modifiers(TypeName written) {
        return written.modifiers().stream().map(TypeResolver::integer).toList();
    }

    private static int integer(Expression modifier) {
        if (modifier instanceof Expression.NumberLiteral literal && literal.isInteger()) {
            return (int) NumberText.parseInteger(SqlType.INT4, literal.text());
        }
        throw new QuorateException(
                        ErrorCode.SYNTAX_ERROR,
                        "type modifiers must be simple constants or identifiers")
                .withPosition(modifier.position());
    }
}
