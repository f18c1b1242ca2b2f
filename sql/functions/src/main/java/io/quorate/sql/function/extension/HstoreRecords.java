package io.quorate.sql.function.extension;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.sql.type.encoding.TypmodCoercion;
import io.quorate.sql.type.hstore.Hstore;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Conversions between records and `hstore`, by the text of each field.
final class HstoreRecords {
    private HstoreRecords() {}

    static void register(Registry registry) {
        registry.binding(
                "hstore_from_record",
                signature ->
                        (c, a) ->
                                toHstore(
                                        fields(signature.argumentTypes().getFirst(), a[0]),
                                        c.format()));
        registry.binding(
                "hstore_populate_record",
                signature ->
                        (c, a) -> {
                            SqlType type = signature.resultType();
                            if (type.kind() != TypeKind.RECORD) {
                                throw new QuorateException(
                                        ErrorCode.DATATYPE_MISMATCH,
                                        "first argument must be a rowtype");
                            }
                            return a[1] == null
                                    ? a[0]
                                    : populated(
                                            fields(type, a[0]),
                                            HstoreFunctions.at(a, 1),
                                            c.format());
                        });
    }

    private static Hstore toHstore(List<TypedDatum> fields, SessionFormat format) {
        Hstore.Builder pairs = new Hstore.Builder();
        for (int i = 0; i < fields.size(); i++) {
            TypedDatum field = fields.get(i);
            Object value = field.value();
            pairs.add(
                    name(field, i),
                    value == null ? null : TypeText.encode(field.type(), value, format));
        }
        return pairs.build();
    }

    private static List<TypedDatum> populated(
            List<TypedDatum> fields, Hstore hstore, SessionFormat format) {
        List<TypedDatum> row = new ArrayList<>();
        for (TypedDatum field : fields) {
            Hstore.Pair pair = hstore.find(name(field, row.size()));
            row.add(
                    pair == null
                            ? field
                            : new TypedDatum(
                                    field.name(),
                                    field.type(),
                                    read(field.type(), pair.value(), format)));
        }
        return row;
    }

    private static @Nullable Object read(
            SqlType type, @Nullable String text, SessionFormat format) {
        return text == null
                ? null
                : TypmodCoercion.coerceToTypmod(type, TypeText.decode(type, text, format), false);
    }

    /// A NULL of a known row type has a NULL in each field.
    private static List<TypedDatum> fields(SqlType type, @Nullable Object record) {
        List<TypedDatum> given =
                record == null
                        ? null
                        : ((List<?>) record).stream().map(TypedDatum.class::cast).toList();
        if (!type.hasKnownFields()) {
            if (given == null) {
                throw new QuorateException(
                        ErrorCode.WRONG_OBJECT_TYPE, "record type has not been registered");
            }
            return given;
        }
        List<TypedDatum> fields = new ArrayList<>();
        for (SqlType.Field field : type.fields()) {
            Object value = given == null ? null : given.get(fields.size()).value();
            fields.add(new TypedDatum(field.name(), field.type(), value));
        }
        return fields;
    }

    private static String name(TypedDatum field, int index) {
        return field.name() == null ? "f" + (index + 1) : field.name();
    }
}
