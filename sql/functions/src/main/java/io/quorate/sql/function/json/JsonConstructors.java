package io.quorate.sql.function.json;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.Signature;
import io.quorate.sql.function.registry.Args;
import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.JsonFormat;
import io.quorate.sql.json.JsonPredicate;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Evaluates JSON_ARRAY and JSON_OBJECT at one place of call.
final class JsonConstructors {
    private final List<SqlType> types;
    private final boolean isBinary;
    private final Function<CallContext, SessionFormat> format;

    JsonConstructors(Signature signature) {
        types = signature.argumentTypes();
        isBinary = signature.resultType().sameTypeAs(SqlType.JSONB);
        format = SqlJsonFunction.formatFor(types);
    }

    Object array(CallContext context, @Nullable Object[] arguments) {
        ToJson converter = new ToJson(format.apply(context));
        boolean absentOnNull = Args.booleanAt(arguments, 0);
        List<Integer> kept = new ArrayList<>();
        for (int i = 1; i < arguments.length; i++) {
            if (arguments[i] != null || !absentOnNull) {
                kept.add(i);
            }
        }
        return isBinary
                ? Json.of(
                        kept.stream()
                                .map(i -> converter.value(types.get(i), arguments[i]))
                                .toList())
                : JsonMaking.arrayText(converter, signatureOf(kept), valuesOf(kept, arguments));
    }

    Object object(CallContext context, @Nullable Object[] arguments) {
        ToJson converter = new ToJson(format.apply(context));
        boolean absentOnNull = Args.booleanAt(arguments, 0);
        boolean uniqueKeys = Args.booleanAt(arguments, 1);
        Set<String> keys = new HashSet<>();
        List<Integer> kept = new ArrayList<>();
        for (int i = 2; i < arguments.length; i += 2) {
            Object key = arguments[i];
            if (key == null) {
                throw isBinary
                        ? FunctionErrors.invalidParameter(
                                "argument " + (i - 1) + ": key must not be null")
                        : FunctionErrors.nullNotAllowed("null value not allowed for object key");
            }
            if (uniqueKeys) {
                addUnique(converter.key(types.get(i), key), keys, isBinary);
            }
            if (arguments[i + 1] != null || !absentOnNull) {
                kept.add(i);
                kept.add(i + 1);
            }
        }
        return isBinary
                ? JsonMaking.object(converter, signatureOf(kept), valuesOf(kept, arguments))
                : JsonMaking.objectText(converter, signatureOf(kept), valuesOf(kept, arguments));
    }

    static @Nullable String unique(@Nullable String json) {
        if (json != null && !JsonPredicate.test(json, "value", true)) {
            throw duplicateKey(null);
        }
        return json;
    }

    /// Throws 22030 if the set has the key already. As in PostgreSQL, the message for `jsonb` does not name it.
    static void addUnique(String key, Set<String> keys, boolean isBinary) {
        if (!keys.add(key)) {
            throw duplicateKey(isBinary ? null : key);
        }
    }

    private static QuorateException duplicateKey(@Nullable String key) {
        StringBuilder message = new StringBuilder("duplicate JSON object key value");
        if (key != null) {
            JsonFormat.quote(key, message.append(": "));
        }
        return new QuorateException(ErrorCode.DUPLICATE_JSON_OBJECT_KEY_VALUE, message.toString());
    }

    private Signature signatureOf(List<Integer> kept) {
        return new Signature(
                kept.stream().map(types::get).toList(), isBinary ? SqlType.JSONB : SqlType.JSON);
    }

    private static @Nullable Object[] valuesOf(List<Integer> kept, @Nullable Object[] arguments) {
        @Nullable Object[] values = new Object[kept.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = arguments[kept.get(i)];
        }
        return values;
    }
}
