package io.quorate.sql.catalog;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeCategory;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The types that the oids in a [RoutineDescriptor] stand for. Besides those of columns, they may be `trigger`.
public final class RoutineTypes {
    /// No value has this type, so it is only known as a routine's result.
    public static final SqlType TRIGGER = pseudo(2279, "trigger", 4);

    /// The types that no value has. The catalogs list them for the signatures of functions.
    public static final List<SqlType> WITHOUT_VALUES =
            List.of(
                    TRIGGER,
                    pseudo(2280, "language_handler", 4),
                    pseudo(2281, "internal", 8),
                    pseudo(269, "table_am_handler", 4),
                    pseudo(325, "index_am_handler", 4));

    private RoutineTypes() {}

    private static SqlType pseudo(int oid, String name, int lengthBytes) {
        return new SqlType(
                oid, name, TypeKind.VOID, TypeCategory.PSEUDO, false, lengthBytes, 0, null, -1);
    }

    /// Returns the type of [#WITHOUT_VALUES] with this oid, or null.
    public static @Nullable SqlType withoutValues(long oid) {
        return WITHOUT_VALUES.stream().filter(type -> type.oid() == oid).findFirst().orElse(null);
    }

    /// For a domain its base type. Throws UNDEFINED_OBJECT if the type was dropped.
    public static SqlType of(long oid, Schema schema) {
        SqlType type = oid == TRIGGER.oid() ? TRIGGER : schema.typeByOid((int) oid);
        if (type == null) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT, "type with OID " + oid + " does not exist");
        }
        return type;
    }

    /// False for a temporary routine whose types have been dropped under it, by another session or at a commit.
    public static boolean exist(RoutineDescriptor routine, Schema schema) {
        return Stream.concat(
                        Stream.of(routine.typeOid()),
                        routine.parameters().stream().map(RoutineDescriptor.Parameter::typeOid))
                .allMatch(oid ->
                        oid == TRIGGER.oid()
                                || schema.typeByOid(oid.intValue()) != null
                                || schema.relation(oid) != null);
    }

    /// The type of a call. That of several output parameters, and of a procedure's one, is `record` with their fields.
    ///
    /// @param actual replaces polymorphic types
    public static SqlType result(
            RoutineDescriptor routine, Schema schema, UnaryOperator<SqlType> actual) {
        List<RoutineDescriptor.Parameter> outputs = routine.outputs();
        if (outputs.isEmpty()
                || (outputs.size() == 1 && routine.kind() != RoutineDescriptor.Kind.PROCEDURE)) {
            return actual.apply(of(routine.typeOid(), schema));
        }
        List<SqlType.Field> fields = new ArrayList<>();
        for (RoutineDescriptor.Parameter output : outputs) {
            int number = fields.size() + 1;
            fields.add(
                    new SqlType.Field(
                            number,
                            output.name().isEmpty() ? "column" + number : output.name(),
                            actual.apply(of(output.typeOid(), schema))));
        }
        return record(fields);
    }

    /// `record`, with fields that are known at one place of call.
    public static SqlType record(List<SqlType.Field> fields) {
        SqlType record = SqlType.RECORD;
        return new SqlType(
                record.oid(),
                record.name(),
                record.kind(),
                record.category(),
                false,
                record.lengthBytes(),
                record.arrayOid(),
                null,
                -1,
                fields);
    }

    /// As `format_type` writes it: qualified unless the search path finds it.
    public static String format(long oid, Schema schema, List<String> searchPath) {
        SqlType builtIn = oid == TRIGGER.oid() ? TRIGGER : Types.builtIn((int) oid);
        if (builtIn != null) {
            return (schema.hidesBuiltInType(builtIn, searchPath) ? Schema.PG_CATALOG + "." : "")
                    + builtIn.format().replace("bpchar", "character");
        }
        TypeDescriptor element = schema.typeOfElements(oid);
        if (element != null) {
            return format(element.oid(), schema, searchPath) + "[]";
        }
        TypeDescriptor type = schema.typeOrRowType(oid);
        if (type != null) {
            TypeDescriptor found = schema.findTypeOrRowType(null, type.name(), searchPath);
            boolean isFree =
                    Types.byName(type.name()) == null
                            || schema.hidesBuiltInType(type.name(), searchPath);
            return name(type.schema(), type.name(), isFree && found != null && found.oid() == oid);
        }
        return "???";
    }

    private static String name(String schema, String name, boolean isVisible) {
        return isVisible ? Identifiers.quote(name) : Identifiers.quote(List.of(schema, name));
    }

    /// The input types, as `integer,text`.
    public static String formatInputs(
            RoutineDescriptor routine, Schema schema, List<String> searchPath) {
        return routine.inputTypes().stream()
                .map(oid -> format(oid, schema, searchPath))
                .collect(Collectors.joining(","));
    }

    /// As `regprocedure` writes it: `f(integer,text)`.
    public static String signature(
            RoutineDescriptor routine, Schema schema, List<String> searchPath) {
        return (isVisible(routine, schema, searchPath)
                        ? Identifiers.quote(routine.name())
                        : Identifiers.quote(List.of(routine.schema(), routine.name())))
                + "("
                + formatInputs(routine, schema, searchPath)
                + ")";
    }

    /// Whether no other user's routine hides it on the search path.
    public static boolean isVisible(
            RoutineDescriptor routine, Schema schema, List<String> searchPath) {
        return schema.findRoutines(null, routine.name(), searchPath).stream()
                .filter(each -> each.inputTypes().equals(routine.inputTypes()))
                .findFirst()
                .filter(each -> each.oid() == routine.oid())
                .isPresent();
    }
}
