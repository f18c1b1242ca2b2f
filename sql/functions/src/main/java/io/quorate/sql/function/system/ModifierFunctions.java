package io.quorate.sql.function.system;

import static io.quorate.sql.function.registry.Args.booleanAt;
import static io.quorate.sql.function.registry.Args.intAt;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.TypmodCoercion;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The functions by which PostgreSQL's casts fit a value to its type's modifier, which queries can
/// call, too: `timestamptz(x, 3)`, `bpchar(x, 9, true)`. The modifier is as in `atttypmod`.
public final class ModifierFunctions {
    /// Below, a modifier of these says nothing.
    private static final int LEAST_LENGTH = 4;

    private static final int PRECISION_MAX = 6;

    private ModifierFunctions() {}

    public static void register(Registry registry) {
        for (SqlType type : List.of(SqlType.BPCHAR, SqlType.VARCHAR)) {
            registry.function(
                    "fit_" + type.name(), (c, a) -> fit(type, a, LEAST_LENGTH, booleanAt(a, 2)));
        }
        for (SqlType type : List.of(SqlType.BIT, SqlType.VARBIT)) {
            registry.function("fit_" + type.name(), (c, a) -> fit(type, a, 1, booleanAt(a, 2)));
        }
        registry.function("fit_numeric", (c, a) -> fit(SqlType.NUMERIC, a, LEAST_LENGTH, true));
        for (SqlType type : List.of(SqlType.TIME, SqlType.TIMETZ)) {
            registry.function(
                    "fit_" + type.name(),
                    (c, a) -> intAt(a, 1) > PRECISION_MAX ? a[0] : fit(type, a, 0, true));
        }
        for (SqlType type : List.of(SqlType.TIMESTAMP, SqlType.TIMESTAMPTZ)) {
            registry.function("fit_" + type.name(), (c, a) -> fitTimestamp(type, a));
        }
    }

    private static Object fitTimestamp(SqlType type, @Nullable Object[] arguments) {
        int precision = intAt(arguments, 1);
        if (precision < -1 || precision > PRECISION_MAX) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "timestamp(%d) precision must be between 0 and %d"
                            .formatted(precision, PRECISION_MAX));
        }
        return fit(type, arguments, 0, true);
    }

    private static Object fit(
            SqlType type, @Nullable Object[] arguments, int least, boolean explicit) {
        Object value = Objects.requireNonNull(arguments[0]);
        int modifier = intAt(arguments, 1);
        return modifier < least
                ? value
                : TypmodCoercion.coerceToTypmod(type.withTypmod(modifier), value, explicit);
    }
}
