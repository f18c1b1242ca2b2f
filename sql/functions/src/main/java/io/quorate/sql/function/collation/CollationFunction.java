package io.quorate.sql.function.collation;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.Parameters;
import io.quorate.sql.function.Signature;
import io.quorate.sql.function.SqlFunction;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.function.registry.Args;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.CollationKeys;
import io.quorate.sql.type.collation.IcuLocale;
import io.quorate.sql.type.collation.ValueLocales;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The functions that stand in for order and case mapping under an ICU collation. All but [#VALUE] take the value, the
/// encoded locale and [IcuLocale#VERSION]; a node with another version refuses a fragment that calls them. Over an
/// array they work element by element.
public enum CollationFunction {
    /// [CollationKeys#key].
    KEY(-995_000, "collation_key"),
    /// [CollationKeys#spelledKey].
    SPELLED_KEY(-995_001, "collation_spelled_key"),
    /// [CollationKeys#value].
    VALUE(-995_002, "collation_value"),
    UPPER(-995_004, "upper"),
    LOWER(-995_005, "lower"),
    INITCAP(-995_006, "initcap"),
    /// [CollationKeys#sortKey]. Unlike [#KEY], it is equal for some strings that differ.
    SORT_KEY(-995_007, "collation_key"),
    /// [ValueLocales#key], for rows and `jsonb`. It takes [ValueLocales#encoded] in place of a locale.
    DEEP_KEY(-995_008, "collation_deep_key"),
    /// A record of the [#DEEP_KEY] and the value, which [#VALUE] then returns.
    KEYED_VALUE(-995_009, "collation_keyed_value");

    private final int oid;
    private final String sqlName;

    CollationFunction(int oid, String sqlName) {
        this.oid = oid;
        this.sqlName = sqlName;
    }

    /// Null for any other function.
    public static @Nullable CollationFunction byOid(int oid) {
        if (oid <= KEY.oid && oid >= KEYED_VALUE.oid) {
            for (CollationFunction each : values()) {
                if (each.oid == oid) {
                    return each;
                }
            }
        }
        return null;
    }

    public SqlFunction declared(List<SqlType> argumentTypes, SqlType resultType) {
        return new SqlFunction(
                oid,
                sqlName,
                argumentTypes,
                false,
                resultType,
                true,
                Volatility.IMMUTABLE,
                false,
                Parameters.NONE,
                this::bind);
    }

    private Implementation bind(Signature signature) {
        if (this == DEEP_KEY || this == KEYED_VALUE) {
            return deep(signature.argumentTypes().getFirst());
        }
        SqlType type = scalar(signature.argumentTypes().getFirst());
        SqlType result = scalar(signature.resultType());
        Map<String, IcuLocale> locales = new ConcurrentHashMap<>();
        return (_, arguments) -> {
            Object value = Args.present(arguments, 0);
            if (this == VALUE) {
                return value instanceof List<?> keyed
                        ? ((TypedDatum) keyed.getLast()).value()
                        : ValueLocales.mapped(
                                value, result, key -> CollationKeys.value((ByteSlice) key));
            }
            requireVersion(Args.textAt(arguments, 2));
            IcuLocale locale =
                    locales.computeIfAbsent(Args.textAt(arguments, 1), IcuLocale::decode);
            return ValueLocales.mapped(value, result, text -> apply(type, (String) text, locale));
        };
    }

    private Object apply(SqlType type, String text, IcuLocale locale) {
        return switch (this) {
            case KEY, SORT_KEY -> CollationKeys.key(type, text, locale);
            case SPELLED_KEY -> CollationKeys.spelledKey(type, text, locale);
            case UPPER -> locale.upper(text);
            case LOWER -> locale.lower(text);
            case INITCAP -> locale.title(text);
            case VALUE, DEEP_KEY, KEYED_VALUE -> throw Check.unreachable("they take no string");
        };
    }

    private Implementation deep(SqlType type) {
        Map<ByteSlice, ValueLocales> locales = new ConcurrentHashMap<>();
        return (_, arguments) -> {
            requireVersion(Args.textAt(arguments, 2));
            Object value = Args.present(arguments, 0);
            Object key =
                    locales.computeIfAbsent(
                                    (ByteSlice) Args.present(arguments, 1),
                                    bytes -> ValueLocales.decode(new ByteReader(bytes)))
                            .key(type, value);
            return this == DEEP_KEY
                    ? key
                    : List.of(
                            new TypedDatum(ValueLocales.keyType(type), key),
                            new TypedDatum(type, value));
        };
    }

    private static void requireVersion(String version) {
        if (!version.equals(IcuLocale.VERSION)) {
            throw new QuorateException(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "the statement was planned with ICU %s, but this node has ICU %s"
                            .formatted(version, IcuLocale.VERSION));
        }
    }

    /// `scalar`, or its array type if `model` is an array.
    public static SqlType shapedLike(SqlType model, SqlType scalar) {
        return model.isArray() ? Check.present(SqlType.arrayOf(scalar), "it has arrays") : scalar;
    }

    /// The type itself, or that of its elements.
    public static SqlType scalar(SqlType type) {
        return Objects.requireNonNullElse(type.element(), type).withTypmod(-1);
    }

    /// `COLLATION FOR (x)` where `x` has the collation of its type. The binder answers for every other.
    public static void register(Registry registry) {
        registry.binding(
                "pg_collation_for",
                signature -> {
                    SqlType type = signature.argumentTypes().getFirst();
                    return (_, _) -> {
                        if (!Collation.appliesTo(type)) {
                            throw Collation.notSupportedBy(type);
                        }
                        return switch (scalar(type).kind()) {
                            case UNKNOWN -> null;
                            case NAME -> "\"C\"";
                            default -> "\"default\"";
                        };
                    };
                });
    }
}
