package io.quorate.sql.function.collation;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.Parameters;
import io.quorate.sql.function.Signature;
import io.quorate.sql.function.SqlFunction;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.function.registry.Args;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.CollationKeys;
import io.quorate.sql.type.collation.IcuLocale;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The functions that stand in for order and case mapping under an ICU collation. All but [#VALUE] take the value, the
/// name of the locale and [IcuLocale#VERSION]; a node with another version refuses a fragment that calls them. Over an
/// array they work element by element.
public enum CollationFunction {
    /// [CollationKeys#key].
    KEY(-995_000, "collation_key"),
    /// [CollationKeys#spelledKey].
    SPELLED_KEY(-995_001, "collation_spelled_key"),
    /// [CollationKeys#value].
    VALUE(-995_002, "collation_value"),
    /// The record with keys in place of its strings. It takes an array with a locale, or NULL, for each field.
    RECORD_KEY(-995_003, "collation_record_key"),
    UPPER(-995_004, "upper"),
    LOWER(-995_005, "lower"),
    INITCAP(-995_006, "initcap");

    private final int oid;
    private final String sqlName;

    CollationFunction(int oid, String sqlName) {
        this.oid = oid;
        this.sqlName = sqlName;
    }

    /// Null for any other function.
    public static @Nullable CollationFunction byOid(int oid) {
        return oid <= KEY.oid && oid >= INITCAP.oid ? values()[KEY.oid - oid] : null;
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
        SqlType type = scalar(signature.argumentTypes().getFirst());
        SqlType result = scalar(signature.resultType());
        Map<String, IcuLocale> locales = new ConcurrentHashMap<>();
        return (_, arguments) -> {
            Object value = Args.present(arguments, 0);
            if (this == VALUE) {
                return mapped(value, result, key -> CollationKeys.value((ByteSlice) key));
            }
            requireVersion(Args.textAt(arguments, 2));
            if (this == RECORD_KEY) {
                return recordKey((List<?>) value, Args.arrayAt(arguments, 1), locales);
            }
            IcuLocale locale = locales.computeIfAbsent(Args.textAt(arguments, 1), IcuLocale::new);
            return mapped(value, result, text -> apply(type, (String) text, locale));
        };
    }

    private Object apply(SqlType type, String text, IcuLocale locale) {
        return switch (this) {
            case KEY -> CollationKeys.key(type, text, locale);
            case SPELLED_KEY -> CollationKeys.spelledKey(type, text, locale);
            case UPPER -> locale.upper(text);
            case LOWER -> locale.lower(text);
            case INITCAP -> locale.title(text);
            case VALUE, RECORD_KEY -> throw Check.unreachable("they take no string");
        };
    }

    private static List<TypedDatum> recordKey(
            List<?> record, SqlArray names, Map<String, IcuLocale> locales) {
        List<TypedDatum> keys = new ArrayList<>(record.size());
        for (Object each : record) {
            TypedDatum field = (TypedDatum) each;
            Object value = field.value();
            if (value != null
                    && Collation.appliesTo(field.type())
                    && keys.size() < names.size()
                    && names.get(keys.size()) instanceof String name) {
                IcuLocale locale = locales.computeIfAbsent(name, IcuLocale::new);
                SqlType type = scalar(field.type());
                field =
                        new TypedDatum(
                                keyType(field.type()),
                                mapped(
                                        value,
                                        SqlType.BYTEA,
                                        text -> CollationKeys.key(type, (String) text, locale)));
            }
            keys.add(field);
        }
        return keys;
    }

    private static Object mapped(Object value, SqlType result, UnaryOperator<Object> mapping) {
        if (!(value instanceof SqlArray array)) {
            return mapping.apply(value);
        }
        @Nullable Object[] elements = new Object[array.size()];
        long bytes = 0;
        for (int i = 0; i < elements.length; i++) {
            Cancellation.step();
            Object element = array.get(i);
            elements[i] = element == null ? null : mapping.apply(element);
            bytes += ValueSize.estimate(elements[i]);
            StatementMemory.need(bytes);
        }
        return array.withElements(result, elements);
    }

    private static void requireVersion(String version) {
        if (!version.equals(IcuLocale.VERSION)) {
            throw new QuorateException(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "the statement was planned with ICU %s, but this node has ICU %s"
                            .formatted(version, IcuLocale.VERSION));
        }
    }

    /// The type of the keys of a string, an array of strings or a record.
    public static SqlType keyType(SqlType type) {
        return type.kind() == TypeKind.RECORD ? SqlType.RECORD : shapedLike(type, SqlType.BYTEA);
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
