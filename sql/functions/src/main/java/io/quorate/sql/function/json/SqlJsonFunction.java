package io.quorate.sql.function.json;

import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.Parameters;
import io.quorate.sql.function.ResolvedFunction;
import io.quorate.sql.function.SettingDependence;
import io.quorate.sql.function.Signature;
import io.quorate.sql.function.SqlFunction;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The functions to which SQL/JSON is bound. Their clauses are constant arguments, so any node can evaluate a call. They
/// have no rows in `pg_proc`, and no statement can name them.
public enum SqlJsonFunction {
    /// Takes ABSENT ON NULL, then the elements.
    JSON_ARRAY(9810),

    /// Takes ABSENT ON NULL, WITH UNIQUE KEYS, then keys and values in turn.
    JSON_OBJECT(9811),

    /// Returns its `json` argument, unless an object in it repeats a key.
    JSON_UNIQUE(9812),

    // These take the arguments that JsonSearches describes.
    JSON_EXISTS(9813),
    JSON_QUERY(9814),
    JSON_VALUE(9815);

    private final int oid;

    SqlJsonFunction(int oid) {
        this.oid = oid;
    }

    public static @Nullable SqlJsonFunction byOid(int oid) {
        for (SqlJsonFunction each : values()) {
            if (each.oid == oid) {
                return each;
            }
        }
        return null;
    }

    /// The function for the types of one call.
    public ResolvedFunction resolved(List<SqlType> types, SqlType result, Volatility volatility) {
        SqlFunction function =
                new SqlFunction(
                        oid,
                        name().toLowerCase(Locale.ROOT),
                        types,
                        false,
                        result,
                        false,
                        volatility,
                        false,
                        Parameters.NONE,
                        this::implementation);
        return new ResolvedFunction(
                function, types, result, implementation(new Signature(types, result)));
    }

    /// Whether converting between the type and JSON may depend on settings or the catalog.
    public static boolean needsSession(SqlType type) {
        return !SettingDependence.hasImmutableText(
                Objects.requireNonNullElse(type.element(), type));
    }

    /// The session's format if one of the types needs it. Other calls are immutable, and may have no session.
    static Function<CallContext, SessionFormat> formatFor(List<SqlType> types) {
        return types.stream().anyMatch(SqlJsonFunction::needsSession)
                ? CallContext::format
                : _ -> SessionFormat.DEFAULT;
    }

    private Implementation implementation(Signature signature) {
        return switch (this) {
            case JSON_ARRAY -> new JsonConstructors(signature)::array;
            case JSON_OBJECT -> new JsonConstructors(signature)::object;
            case JSON_UNIQUE -> (_, arguments) -> JsonConstructors.unique((String) arguments[0]);
            case JSON_EXISTS, JSON_QUERY, JSON_VALUE -> new JsonSearches(this, signature);
        };
    }
}
