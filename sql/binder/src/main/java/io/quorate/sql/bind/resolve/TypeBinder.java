package io.quorate.sql.bind.resolve;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.builtin.LaterBuiltIns;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.parse.Workaround;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeNames;
import io.quorate.sql.type.Typmods;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a written type name means.
public final class TypeBinder {
    private TypeBinder() {}

    /// A built-in type; 42704 where there is no such.
    public static SqlType resolve(TypeName name) {
        return resolve(name, null);
    }

    /// The user's type that is written; null where it is a built-in one or none.
    public static @Nullable TypeDescriptor made(TypeName name, BindContext context) {
        int oid = BoundSql.id(name.name());
        if (oid >= 0) {
            return context.schema().type(oid);
        }
        List<String> qualifier = name.name().qualifier();
        boolean builtIn =
                qualifier.isEmpty()
                        && LaterBuiltIns.meansBuiltInType(
                                name.name().last(), context.schema(), context.searchPath());
        return builtIn
                ? null
                : context.schema()
                        .findTypeOrSystemDomain(
                                qualifier.isEmpty() ? null : qualifier.getLast(),
                                name.name().last(),
                                context.searchPath());
    }

    /// As an expression has it: for a domain its base type. 42704 where there is no such type.
    public static SqlType resolve(TypeName name, @Nullable BindContext context) {
        List<String> qualifier = name.name().qualifier();
        if (name.setOf()) {
            throw Errors.unsupported("SETOF", name.position());
        }
        List<Integer> modifiers = new ArrayList<>();
        for (Expression modifier : name.modifiers()) {
            modifiers.add(modifier(modifier));
        }
        boolean mayBeBuiltIn =
                qualifier.isEmpty()
                        ? context == null
                                || !context.schema()
                                        .hidesBuiltInType(name.name().last(), context.searchPath())
                        : qualifier.equals(List.of("pg_catalog"));
        SqlType type =
                mayBeBuiltIn
                        ? Errors.at(name.position(), () -> resolve(name.name().last(), modifiers))
                        : null;
        TypeDescriptor made = type == null && context != null ? made(name, context) : null;
        if (made instanceof TypeDescriptor.DomainType && name.isArray() && made.type().isArray()) {
            throw arrayOfArrayDomain(name.position());
        }
        if (made != null && ExtensionTypes.takesModifier(made.oid())) {
            type =
                    Errors.at(
                            name.position(), () -> TypeNames.withModifiers(made.type(), modifiers));
        } else if (made != null) {
            type = made.type();
        } else if (type == null && context != null) {
            type = rowType(name, context);
        }
        if (type != null && name.intervalFields() != null) {
            type = type.withTypmod(Typmods.ofInterval(name.intervalFields().sql(), modifiers));
        }
        if (type != null && name.isArray()) {
            type = SqlType.arrayOf(type);
        }
        if (type == null) {
            QuorateException error =
                    Errors.error(
                            ErrorCode.UNDEFINED_OBJECT,
                            "type \"" + String.join(".", name.name().parts()) + "\" does not exist",
                            name.position());
            throw Workaround.suggest(error, "type", name.name().last());
        }
        return type;
    }

    public static QuorateException arrayOfArrayDomain(int position) {
        return Errors.unsupported("an array of a domain over an array", position)
                .withHint(
                        "Cast the values to their base type, which gives an array with one more dimension.");
    }

    /// The type of a relation's rows, which goes by the relation's name and oid.
    private static @Nullable SqlType rowType(TypeName name, BindContext context) {
        int oid = BoundSql.id(name.name());
        if (oid >= 0) {
            return RoutineTypes.of(oid, context.schema());
        }
        List<String> qualifier = name.name().qualifier();
        Relation relation =
                context.schema()
                        .find(
                                qualifier.isEmpty() ? null : qualifier.getLast(),
                                name.name().last(),
                                context.searchPath());
        TypeDescriptor row = context.schema().rowTypeOf(relation);
        return row == null ? null : row.type();
    }

    /// The grammar calls the keyword CHAR bpchar, so a type named char is the catalogs' `"char"`.
    private static @Nullable SqlType resolve(String name, List<Integer> modifiers) {
        return name.equals(SqlType.CHAR.name()) ? SqlType.CHAR : TypeNames.resolve(name, modifiers);
    }

    private static int modifier(Expression expression) {
        if (expression instanceof Expression.NumberLiteral number && number.isInteger()) {
            try {
                return Integer.parseInt(number.text());
            } catch (NumberFormatException tooLarge) {
                throw Errors.error(
                        ErrorCode.INVALID_PARAMETER_VALUE,
                        "type modifier " + number.text() + " is out of range",
                        expression.position());
            }
        }
        throw Errors.error(
                ErrorCode.SYNTAX_ERROR,
                "type modifiers must be simple constants or identifiers",
                expression.position());
    }
}
