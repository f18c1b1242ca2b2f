package io.quorate.sql.function.system;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.registry.Args;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.DeclaredSize;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.Types;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The helper functions of information_schema, which code generators call.
public final class InformationFunctions {
    private InformationFunctions() {}

    public static void register(Registry registry) {
        size(registry, "_pg_char_max_length", DeclaredSize::characters);
        size(registry, "_pg_char_octet_length", DeclaredSize::octets);
        size(registry, "_pg_numeric_precision", DeclaredSize::precision);
        size(registry, "_pg_numeric_precision_radix", DeclaredSize::radix);
        size(registry, "_pg_numeric_scale", DeclaredSize::scale);
        size(registry, "_pg_datetime_precision", DeclaredSize::fractionalDigits);
        registry.function("_pg_truetypid", (c, a) -> ofBaseType(a, "typbasetype", "atttypid"));
        registry.function("_pg_truetypmod", (c, a) -> ofBaseType(a, "typtypmod", "atttypmod"));
    }

    private static void size(
            Registry registry, String name, Function<DeclaredSize, @Nullable Long> part) {
        registry.function(
                name,
                (c, a) -> {
                    SqlType type = Types.byOid(Args.intAt(a, 0));
                    return type == null
                            ? null
                            : part.apply(DeclaredSize.of(type.withTypmod(Args.intAt(a, 1))));
                });
    }

    /// @param rows of `pg_attribute` and `pg_type`
    private static @Nullable Object ofBaseType(
            @Nullable Object[] rows, String ofDomain, String ofColumn) {
        return "d".equals(field(rows[1], "typtype"))
                ? field(rows[1], ofDomain)
                : field(rows[0], ofColumn);
    }

    private static @Nullable Object field(@Nullable Object row, String name) {
        for (Object each : (List<?>) Check.present(row, "the function is strict")) {
            if (each instanceof TypedDatum field
                    && name.equals(field.name())
                    && (name.equals("typtype") || field.value() instanceof Long)) {
                return field.value();
            }
        }
        throw new QuorateException(
                ErrorCode.DATATYPE_MISMATCH,
                "the arguments must be rows of pg_attribute and pg_type");
    }
}
