package io.quorate.sql.ddl.routine;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.bind.routine.RoutineLookup;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor.Kind;
import io.quorate.sql.catalog.RoutineDescriptor.Mode;
import io.quorate.sql.catalog.RoutineDescriptor.Parameter;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.RoutineCommand;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import io.quorate.sql.parse.lex.BackslashStrings;
import io.quorate.sql.stored.Deparser;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Makes a descriptor, still without an oid, of CREATE FUNCTION or PROCEDURE.
final class RoutineBuilder {
    private static final int INPUTS_MAX = 100;
    private static final int PARAMETERS_MAX = 1_600;

    private final RoutineSession session;
    private final String namespace;
    private final Schema schema;
    private final RoutineLookup lookup;

    RoutineBuilder(RoutineSession session, String namespace) {
        this.session = session;
        this.namespace = namespace;
        schema = session.changes().known();
        lookup = session.definitions().routines();
    }

    static QuorateException invalid(String message) {
        return new QuorateException(ErrorCode.INVALID_FUNCTION_DEFINITION, message);
    }

    /// A `RETURN` or `BEGIN ATOMIC` body is left empty: it is bound once the routine exists.
    RoutineDescriptor routine(RoutineCommand.Create create) {
        Kind kind = create.kind() == ObjectKind.PROCEDURE ? Kind.PROCEDURE : Kind.FUNCTION;
        RoutineClauses clauses = new RoutineClauses(create.clauses(), session);
        RoutineDescriptor.Body body = body(clauses, create.body());
        List<Parameter> parameters = parameters(create.parameters(), kind);
        RoutineCommand.WrittenType result = create.result();
        boolean returnsSet =
                result != null
                        ? result.name().setOf()
                        : parameters.stream().anyMatch(each -> each.mode() == Mode.TABLE);
        RoutineDescriptor.Attributes defaults =
                new RoutineDescriptor.Attributes(
                        Volatility.VOLATILE,
                        false,
                        false,
                        false,
                        'u',
                        RoutineDescriptor.DEFAULT_COST,
                        returnsSet ? RoutineDescriptor.DEFAULT_ROWS : 0,
                        List.of());
        RoutineDescriptor routine =
                new RoutineDescriptor(
                        0,
                        namespace,
                        create.name().last(),
                        kind,
                        parameters,
                        resultType(result, parameters, kind),
                        returnsSet,
                        body,
                        clauses.applyTo(defaults, kind, returnsSet));
        checkPolymorphism(routine);
        checkPseudoTypes(routine);
        return RoutineClauses.withStandardBody(routine, session.setting(BackslashStrings.SETTING));
    }

    private RoutineDescriptor.Body body(
            RoutineClauses clauses, RoutineCommand.@Nullable StandardBody standard) {
        String text = clauses.get("as");
        String language = clauses.get("language");
        if (language == null && standard == null) {
            throw invalid("no language specified");
        }
        if (language != null
                && !language.equals(RoutineDescriptor.SQL)
                && !language.equals(RoutineDescriptor.PLPGSQL)
                && !(language.equals(RoutineDescriptor.NATIVE) && session.isInBuiltInScript())) {
            throw language.matches("c|internal|pl.+")
                    ? DdlErrors.unsupported("LANGUAGE " + language, 0)
                    : new QuorateException(
                            ErrorCode.UNDEFINED_OBJECT,
                            "language \"" + language + "\" does not exist");
        }
        if (standard == null) {
            if (text == null || language == null) {
                throw invalid("no function body specified");
            }
            return new RoutineDescriptor.Source(language, text);
        }
        if (text != null) {
            throw invalid("duplicate function body specified");
        }
        if (RoutineDescriptor.PLPGSQL.equals(language)) {
            throw invalid("inline SQL function body only valid for language SQL");
        }
        return new RoutineDescriptor.Standard(standard.isReturn(), false, List.of(), List.of());
    }

    List<Parameter> parameters(List<RoutineCommand.Parameter> written, Kind kind) {
        List<Parameter> parameters = new ArrayList<>();
        for (RoutineCommand.Parameter each : written) {
            if (each.type().name().setOf()) {
                throw invalid(kind.noun() + "s cannot accept set arguments");
            }
            Mode mode =
                    each.mode() == null
                            ? Mode.IN
                            : Mode.valueOf(each.mode().toUpperCase(Locale.ROOT));
            String name = each.name() == null ? "" : each.name().text();
            long oid = typeOid(each.type());
            SqlType type = RoutineTypes.of(oid, schema);
            if (mode == Mode.VARIADIC
                    && !type.isArray()
                    && !type.name().matches("any|anyarray|anycompatiblearray")) {
                throw invalid("VARIADIC parameter must be an array");
            }
            Expression value = each.defaultValue();
            if (value != null && !mode.isInput()) {
                throw invalid("only input parameters can have default values");
            }
            Parameter parameter =
                    new Parameter(
                            name,
                            mode,
                            oid,
                            value == null
                                    ? null
                                    : session.definitions()
                                            .defaultValue(typed(value, type), name, type));
            parameters.forEach(earlier -> checkOrder(earlier, parameter, kind));
            parameters.add(parameter);
            if (parameters.size() > INPUTS_MAX
                    && (mode.isInput() || parameters.size() > PARAMETERS_MAX)) {
                throw new QuorateException(
                        ErrorCode.TOO_MANY_ARGUMENTS,
                        "functions cannot have more than " + INPUTS_MAX + " arguments");
            }
        }
        return parameters;
    }

    /// A NULL is stored, and shown, with its type.
    private Expression typed(Expression value, SqlType type) {
        return value instanceof Expression.NullLiteral && (type.isArray() || type.arrayOid() != 0)
                ? new Expression.Cast(
                        value, Deparser.typeName(type, schema, List.of()), value.position())
                : value;
    }

    private static void checkOrder(Parameter earlier, Parameter later, Kind kind) {
        Mode mode = later.mode();
        if (mode == Mode.TABLE && (earlier.mode() == Mode.OUT || earlier.mode() == Mode.INOUT)) {
            throw new QuorateException(
                    ErrorCode.SYNTAX_ERROR,
                    "OUT and INOUT arguments aren't allowed in TABLE functions");
        }
        if (earlier.mode() == Mode.VARIADIC && (mode.isInput() || kind == Kind.PROCEDURE)) {
            throw invalid(
                    "VARIADIC parameter must be the last "
                            + (mode.isInput() ? "input " : "")
                            + "parameter");
        }
        if (!later.name().isEmpty()
                && later.name().equals(earlier.name())
                && ((mode.isInput() && earlier.mode().isInput())
                        || (mode.isOutput() && earlier.mode().isOutput()))) {
            throw invalid("parameter name \"" + later.name() + "\" used more than once");
        }
        if (earlier.defaultSql() != null
                && later.defaultSql() == null
                && (mode.isInput() || kind == Kind.PROCEDURE)) {
            throw invalid(
                    mode.isInput()
                            ? "input parameters after one with a default value must also have defaults"
                            : "procedure OUT parameters cannot appear after one with a default value");
        }
    }

    long typeOid(RoutineCommand.WrittenType written) {
        long oid = lookup.typeOid(written);
        if (written.isOfColumn()) {
            session.notice(
                    "00000",
                    "type reference "
                            + String.join(".", written.name().name().parts())
                            + "%TYPE converted to "
                            + format(oid));
        }
        TypeDescriptor element = schema.typeOfElements(oid);
        if (!Schema.isTemporary(namespace)
                && session.changes()
                        .temporary()
                        .hasRelation(element == null ? oid : element.oid())) {
            throw DdlErrors.unsupported(
                    "the row type of a temporary table here", written.name().position());
        }
        return oid;
    }

    private long resultType(
            RoutineCommand.@Nullable WrittenType written, List<Parameter> parameters, Kind kind) {
        List<Parameter> outputs =
                parameters.stream().filter(each -> each.mode().isOutput()).toList();
        if (kind == Kind.PROCEDURE) {
            return (outputs.isEmpty() ? SqlType.VOID : SqlType.RECORD).oid();
        }
        long implied =
                outputs.isEmpty()
                        ? 0
                        : outputs.size() == 1 ? outputs.getFirst().typeOid() : SqlType.RECORD.oid();
        long oid = written == null ? implied : typeOid(written);
        if (oid == 0) {
            throw invalid("function result type must be specified");
        }
        if (implied != 0 && oid != implied) {
            throw invalid(
                    "function result type must be "
                            + format(implied)
                            + " because of OUT parameters");
        }
        return oid;
    }

    private void checkPolymorphism(RoutineDescriptor routine) {
        List<SqlType> inputs =
                routine.inputTypes().stream().map(oid -> RoutineTypes.of(oid, schema)).toList();
        requireDetermined(RoutineTypes.of(routine.typeOid(), schema), inputs, "result");
        routine.outputs()
                .forEach(output ->
                        requireDetermined(
                                RoutineTypes.of(output.typeOid(), schema), inputs, "result"));
        if (routine.body() instanceof RoutineDescriptor.Standard
                && inputs.stream().anyMatch(SqlType::isPolymorphic)) {
            throw invalid(
                    "SQL function with unquoted function body cannot have polymorphic arguments");
        }
        if (inputs.stream()
                .anyMatch(type ->
                        type.isPolymorphic() && type.name().matches("anycompatible.*range"))) {
            throw DdlErrors.unsupported(
                    "a parameter of type anycompatiblerange or anycompatiblemultirange", 0);
        }
    }

    /// A polymorphic type needs an input of its family; a range, one that is a range.
    ///
    /// @param role what the type is for
    static void requireDetermined(SqlType type, List<SqlType> inputs, String role) {
        if (type.isPolymorphic()
                && inputs.stream()
                        .noneMatch(input ->
                                input.isPolymorphic()
                                        && input.name().startsWith("anycompatible")
                                                == type.name().startsWith("anycompatible")
                                        && (input.name().endsWith("range")
                                                || !type.name().endsWith("range")))) {
            throw invalid("cannot determine " + role + " data type")
                    .withDetail(
                            "A result of type "
                                    + type.name()
                                    + " requires at least one input of type "
                                    + determining(type)
                                    + ".");
        }
    }

    private static String determining(SqlType type) {
        if (type.name().startsWith("anycompatible")) {
            return "anycompatible, anycompatiblearray, anycompatiblenonarray, anycompatiblerange, or anycompatiblemultirange";
        }
        return type.name().endsWith("range")
                ? "anyrange or anymultirange"
                : "anyelement, anyarray, anynonarray, anyenum, anyrange, or anymultirange";
    }

    private void checkPseudoTypes(RoutineDescriptor routine) {
        boolean isSql = routine.language().equals(RoutineDescriptor.SQL);
        if (isRefused(routine.typeOid()) || (isSql && routine.returnsTrigger())) {
            throw isSql
                    ? invalid("SQL functions cannot return type " + format(routine.typeOid()))
                    : new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "PL/pgSQL functions cannot return type " + format(routine.typeOid()));
        }
        for (long oid : routine.inputTypes()) {
            if (isRefused(oid)
                    || RoutineTypes.of(oid, schema).kind() == TypeKind.VOID
                    || (isSql && oid == SqlType.RECORD.oid())) {
                throw isSql
                        ? invalid("SQL functions cannot have arguments of type " + format(oid))
                        : new QuorateException(
                                ErrorCode.FEATURE_NOT_SUPPORTED,
                                "PL/pgSQL functions cannot accept type " + format(oid));
            }
        }
        if (routine.returnsTrigger() && !routine.inputs().isEmpty()) {
            throw invalid("trigger functions cannot have declared arguments")
                    .withHint(
                            "The arguments of the trigger can be accessed through TG_NARGS and TG_ARGV instead.");
        }
    }

    private static boolean isRefused(long oid) {
        return oid == SqlType.ANY.oid() || oid == SqlType.UNKNOWN.oid();
    }

    private String format(long oid) {
        return RoutineTypes.format(oid, schema, session.searchPath());
    }
}
