package io.quorate.sql.bind.json;

import io.quorate.common.error.ErrorCode;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.resolve.Coercer;
import io.quorate.sql.bind.resolve.PatternClasses;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.RevisedCalls;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.function.ResolvedFunction;
import io.quorate.sql.function.ResolvedRoutine;
import io.quorate.sql.function.Revisions.Revision;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.function.json.SqlJsonFunction;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Compound.Json;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.kind.SqlJson;
import io.quorate.sql.regex.CharClasses;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeCategory;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Binds the inputs and result types that the functions of SQL/JSON have in common.
public record JsonOperands(Binding binding, Coercer coercer, Host host) {
    private static final Expr UTF8 = new Expr.Constant("UTF8", SqlType.NAME);

    /// The binder of the expressions around the call.
    public interface Host {
        Expr bind(Expression expression);

        ResultType resultType(TypeName name);

        /// Adds the checks of a domain, or of the domains in the value's parts.
        Expr checked(Expr value, long domain);

        /// Applies ORDER BY, FILTER and OVER to a call.
        Expr resolved(Expression.FunctionCall call, ResolvedRoutine routine, List<Expr> arguments);
    }

    /// @param domain 0 for none
    public record ResultType(SqlType base, long domain) {}

    Expr input(Json.Input input) {
        return formatted(host.bind(input.value()), input);
    }

    /// With FORMAT JSON, reads a string as `json`.
    Expr formatted(Expr bound, Json.Input input) {
        Expr value = coercer.settled(bound, input.value().position());
        return input.format() == SqlJson.Format.NONE ? value : parsed(value, input);
    }

    /// Returns `json` or `jsonb`.
    Expr parsed(Expr value, Json.Input input) {
        int position = input.value().position();
        boolean isBytes = value.type().sameTypeAs(SqlType.BYTEA);
        if (hasEncoding(input.format()) && !isBytes) {
            throw Errors.error(
                    ErrorCode.DATATYPE_MISMATCH,
                    "JSON ENCODING clause is only allowed for bytea input type",
                    position);
        }
        requireUtf8(input.format(), position);
        if (isJson(value.type())) {
            return value;
        }
        if (!isStringOrBytes(value.type())) {
            throw Errors.error(
                    ErrorCode.DATATYPE_MISMATCH,
                    "cannot use non-string types with %s FORMAT JSON clause"
                            .formatted(
                                    input.format() == SqlJson.Format.NONE
                                            ? "implicit"
                                            : "explicit"),
                    position);
        }
        return cast(isBytes ? builtIn("convert_from", value, UTF8) : value, SqlType.JSON, position);
    }

    /// Binds the document that a path searches.
    Expr document(Json.Input input) {
        return cast(input(input), SqlType.JSONB, input.value().position());
    }

    /// Returns names and values in turn.
    List<Expr> variables(List<Json.Variable> passing) {
        List<Expr> variables = new ArrayList<>();
        for (Json.Variable variable : passing) {
            variables.add(text(variable.name()));
            variables.add(input(variable.value()));
        }
        return variables;
    }

    ResultType resultType(Json.Output output) {
        ResultType type = host.resultType(output.type());
        int position = output.type().position();
        if (Objects.requireNonNullElse(type.base().element(), type.base()).category()
                == TypeCategory.PSEUDO) {
            throw Errors.error(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "returning pseudo-types is not supported in SQL/JSON functions",
                    position);
        }
        if (hasEncoding(output.format()) && !type.base().sameTypeAs(SqlType.BYTEA)) {
            throw Errors.error(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "cannot set JSON encoding for non-bytea output types",
                    position);
        }
        if (output.format() != SqlJson.Format.NONE
                && !isJson(type.base())
                && !isStringOrBytes(type.base())) {
            throw Errors.error(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "cannot use JSON format with non-string output types",
                    position);
        }
        requireUtf8(output.format(), position);
        return type;
    }

    /// The clause that is meant where RETURNING is left out.
    static Json.Output returning(SqlType type) {
        return new Json.Output(Parser.parseType(type.name()), SqlJson.Format.NONE);
    }

    /// Converts what a constructor has built to the type of RETURNING.
    Expr returned(Expr json, ResultType type, int position) {
        return host.checked(
                type.base().sameTypeAs(SqlType.BYTEA)
                        ? builtIn("convert_to", cast(json, SqlType.TEXT, position), UTF8)
                        : coercer.to(json, type.base(), CastContext.ASSIGNMENT, position),
                type.domain());
    }

    DeclaredType declared(ResultType type) {
        return type.domain() == 0
                ? DeclaredType.PLAIN
                : DeclaredType.ofDomain(type.domain(), binding.context().schema());
    }

    /// Notes the domain of a call's result, and the form in which definitions show the call.
    void note(Expression written, ResultType type, Json spelledOut) {
        binding.declare(written, declared(type));
        binding.record(found -> found.jsonCall(written, spelledOut));
    }

    /// The character classes of `like_regex` in this database.
    CharClasses classes() {
        return PatternClasses.ofPaths(binding.context().schema());
    }

    Expr cast(Expr value, SqlType type, int position) {
        return coercer.to(value, type, CastContext.EXPLICIT, position);
    }

    Expr builtIn(String name, Expr... arguments) {
        List<Expr> all = List.of(arguments);
        return new Expr.Call(
                Callee.of((ResolvedFunction) binding.functions().resolve(name, typesOf(all))), all);
    }

    /// @param usesTimeZone whether the call depends on the session even if the types of its arguments do not
    static Expr call(
            SqlJsonFunction function, List<Expr> arguments, SqlType result, boolean usesTimeZone) {
        List<SqlType> types = typesOf(arguments);
        boolean isStable = usesTimeZone || types.stream().anyMatch(SqlJsonFunction::needsSession);
        return new Expr.Call(
                Callee.of(
                        function.resolved(
                                types,
                                result,
                                isStable ? Volatility.STABLE : Volatility.IMMUTABLE)),
                arguments);
    }

    /// As [#call], for JSON_EXISTS, JSON_QUERY and JSON_VALUE.
    Expr search(
            SqlJsonFunction function, List<Expr> arguments, SqlType result, boolean usesTimeZone) {
        List<SqlType> types = typesOf(arguments);
        if (usesTimeZone
                || types.stream().noneMatch(SqlJsonFunction::needsSession)
                || !binding.context().schema().has(Difference.IMMUTABLE_JSON_SEARCHES)) {
            return call(function, arguments, result, usesTimeZone);
        }
        ResolvedFunction original = function.resolved(types, result, Volatility.IMMUTABLE);
        return new Expr.Call(
                Callee.of(RevisedCalls.variantOf(original, Revision.NEWER)), arguments);
    }

    static List<SqlType> typesOf(List<Expr> values) {
        return values.stream().map(Expr::type).toList();
    }

    static Expr text(@Nullable String value) {
        return new Expr.Constant(value, SqlType.TEXT);
    }

    static Expr flag(boolean value) {
        return new Expr.Constant(value, SqlType.BOOL);
    }

    static boolean isJson(SqlType type) {
        return type.sameTypeAs(SqlType.JSON) || type.sameTypeAs(SqlType.JSONB);
    }

    static boolean isStringOrBytes(SqlType type) {
        return type.category() == TypeCategory.STRING || type.sameTypeAs(SqlType.BYTEA);
    }

    private static boolean hasEncoding(SqlJson.Format format) {
        return format != SqlJson.Format.NONE && format != SqlJson.Format.JSON;
    }

    private static void requireUtf8(SqlJson.Format format, int position) {
        if (hasEncoding(format) && format != SqlJson.Format.UTF8) {
            throw Errors.error(
                            ErrorCode.FEATURE_NOT_SUPPORTED, "unsupported JSON encoding", position)
                    .withHint("Only UTF8 JSON encoding is supported.");
        }
    }
}
