package io.quorate.sql.system.pgcatalog;

import io.quorate.common.check.Check;
import io.quorate.sql.bind.routine.RoutineLookup;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.builtin.LaterBuiltIns;
import io.quorate.sql.function.Routine;
import io.quorate.sql.function.SqlFunction;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.function.resolve.SupportFunction;
import io.quorate.sql.parse.ast.RoutineCommand;
import io.quorate.sql.type.RowTypes;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.Types;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Functions and operators by oid and name, those of `support-functions.tsv` included.
public final class RoutineNames {
    /// The types that only support functions take.
    private static final Map<String, Long> INTERNAL_TYPES =
            Map.of("cstring", 2275L, "internal", 2281L);

    private final Functions functions;
    private final Map<Long, SupportFunction> support = new LinkedHashMap<>();
    private final Map<String, Long> supportOids = new LinkedHashMap<>();

    public RoutineNames(Functions functions) {
        this.functions = functions;
        for (SupportFunction function : functions.uncallable()) {
            support.put(function.oid(), function);
            supportOids.put(function.name(), function.oid());
        }
    }

    @Nullable String name(long oid) {
        Routine routine = functions.byOid((int) oid);
        SupportFunction function = support.get(oid);
        return routine != null ? routine.name() : function == null ? null : function.name();
    }

    /// Such as `lower(text)`.
    @Nullable String signature(long oid) {
        Routine routine = functions.byOid((int) oid);
        if (routine == null) {
            SupportFunction function = support.get(oid);
            return function == null
                    ? null
                    : function.arguments().stream()
                            .map(RoutineNames::typeName)
                            .collect(Collectors.joining(",", function.name() + "(", ")"));
        }
        List<String> types = routine.argumentTypes().stream().map(SqlType::format).toList();
        return routine.name() + "(" + String.join(",", types) + ")";
    }

    /// Null where there is no function of that name or more than one.
    @Nullable Long oid(String name) {
        List<Routine> named = functions.named(name);
        if (named.size() == 1) {
            return (long) named.getFirst().oid();
        }
        return supportOids.get(name);
    }

    private static String typeName(long oid) {
        SqlType type = Types.byOid((int) oid);
        return Check.present(
                        type != null ? type : RoutineTypes.withoutValues(oid),
                        "pg_type has the type")
                .format();
    }

    @Nullable Routine builtIn(long oid) {
        return functions.byOid((int) oid);
    }

    /// Whether a built-in routine of the same name competes with a user's routine.
    boolean competes(RoutineDescriptor own, Schema schema, List<String> searchPath) {
        return functions.named(own.name()).stream()
                .anyMatch(each ->
                        !LaterBuiltIns.predatesFunction(own, each.oid(), schema)
                                && !AvailableExtension.isOffPath(each.oid(), schema, searchPath));
    }

    /// Whether a name can mean a built-in function: its schema is the function's, and its extension is installed.
    static boolean mayBeBuiltIn(List<String> name, Schema schema) {
        AvailableExtension extension = AvailableExtension.neededBy(name);
        AvailableExtension overloading = AvailableExtension.overloading(name);
        if (overloading != null) {
            return overloading.isIn(name.getFirst(), schema);
        }
        if (name.size() == 1) {
            return extension == null || AvailableExtension.providing(name, schema) != null;
        }
        String namespace = name.get(name.size() - 2);
        return extension != null
                ? extension.isIn(namespace, schema)
                : namespace.equals(Schema.PG_CATALOG)
                        || (namespace.equals("information_schema")
                                && name.getLast().startsWith("_pg_"));
    }

    /// The routine, built in or a user's, that has exactly this signature.
    @Nullable Long oid(RoutineCommand.Signature signature, Schema schema, List<String> searchPath) {
        RoutineLookup lookup =
                new RoutineLookup(
                        functions, new BindContext(schema, searchPath, SessionFormat.DEFAULT));
        List<Long> types = new ArrayList<>();
        for (RoutineCommand.Parameter parameter :
                Objects.requireNonNullElse(
                        signature.parameters(), List.<RoutineCommand.Parameter>of())) {
            Long internal = INTERNAL_TYPES.get(parameter.type().name().name().last());
            types.add(internal != null ? internal : lookup.typeOid(parameter.type()));
        }
        Routine builtIn = lookup.builtIn(signature.name(), types);
        boolean mayBeBuiltIn = mayBeBuiltIn(signature.name().parts(), schema);
        RoutineDescriptor own =
                lookup.named(signature.name()).stream()
                        .filter(each -> each.inputTypes().equals(types))
                        .findFirst()
                        .orElse(null);
        if (mayBeBuiltIn
                && builtIn != null
                && (own == null || !lookup.hides(own, signature.name(), builtIn.oid()))) {
            return (long) builtIn.oid();
        }
        if (own != null) {
            return own.oid();
        }
        SupportFunction function =
                support.get(supportOids.getOrDefault(signature.name().last(), 0L));
        return mayBeBuiltIn && function != null && function.arguments().equals(types)
                ? (Long) function.oid()
                : null;
    }

    Functions functions() {
        return functions;
    }

    /// As `pg_get_function_result` says it.
    public @Nullable String result(long oid, Function<SqlType, String> typeNames) {
        Routine routine = functions.byOid((int) oid);
        if (routine == null) {
            SupportFunction function = support.get(oid);
            return function == null ? null : typeName(function.result());
        }
        String type = typeNames.apply(routine.resultType());
        return routine instanceof SqlFunction function && function.returnsSet()
                ? "SETOF " + type
                : type;
    }

    /// As `pg_get_function_arguments` says it.
    ///
    /// @param withDefaults or as `pg_get_function_identity_arguments`
    public @Nullable String arguments(
            long oid, boolean withDefaults, Function<SqlType, String> typeNames) {
        Routine routine = functions.byOid((int) oid);
        if (routine == null) {
            SupportFunction function = support.get(oid);
            return function == null
                    ? null
                    : function.arguments().stream()
                            .map(RoutineNames::typeName)
                            .collect(Collectors.joining(", "));
        }
        if (!(routine instanceof SqlFunction function)) {
            return arguments(routine, typeNames);
        }
        List<String> arguments = new ArrayList<>();
        for (Parameter parameter : parameters(function)) {
            arguments.add(parameter.text(withDefaults, typeNames));
        }
        return String.join(", ", arguments);
    }

    /// A parameter of a function.
    ///
    /// @param mode `i` in, `v` variadic, `o` out
    /// @param defaultText null where it has none
    public record Parameter(
            @Nullable String name, SqlType type, char mode, @Nullable String defaultText) {
        String text(boolean withDefault, Function<SqlType, String> typeNames) {
            StringBuilder text = new StringBuilder(mode == 'v' ? "VARIADIC " : "");
            text.append(mode == 'o' ? "OUT " : "").append(name == null ? "" : name + " ");
            text.append(typeNames.apply(type));
            if (withDefault && defaultText != null) {
                boolean quoted = type.sameTypeAs(SqlType.TEXT);
                text.append(" DEFAULT ");
                text.append(quoted ? "'" + defaultText + "'::text" : defaultText);
            }
            return text.toString();
        }
    }

    public static List<Parameter> parameters(SqlFunction function) {
        List<Parameter> parameters = new ArrayList<>();
        List<String> names = function.parameters().names();
        List<String> defaults = function.parameters().defaults();
        int count = function.argumentTypes().size();
        for (int i = 0; i < count; i++) {
            int ofDefault = i - (count - defaults.size());
            parameters.add(
                    new Parameter(
                            i < names.size() ? names.get(i) : null,
                            function.argumentTypes().get(i),
                            function.variadic() && i == count - 1 ? 'v' : 'i',
                            ofDefault < 0 ? null : defaults.get(ofDefault)));
        }
        String output = function.parameters().output();
        List<RowTypes.Field> fields = RowTypes.fieldsOf(function.resultType());
        if (output != null) {
            parameters.add(new Parameter(output, function.resultType(), 'o', null));
        } else if (fields != null && function.resultType().sameTypeAs(SqlType.RECORD)) {
            fields.forEach(
                    field -> parameters.add(new Parameter(field.name(), field.type(), 'o', null)));
        }
        return parameters;
    }

    public boolean exists(long oid) {
        return name(oid) != null;
    }

    private static String arguments(Routine routine, Function<SqlType, String> typeNames) {
        List<String> arguments = new ArrayList<>();
        for (SqlType type : routine.argumentTypes()) {
            arguments.add(typeNames.apply(type));
        }
        if (routine.variadic()) {
            arguments.add("VARIADIC " + arguments.removeLast());
        }
        return String.join(", ", arguments);
    }
}
