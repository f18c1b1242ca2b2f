package io.quorate.sql.function.json;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.JsonFormat;
import io.quorate.sql.json.JsonPiece;
import io.quorate.sql.json.JsonValues;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.TypedDatum;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.sql.type.encoding.TypmodCoercion;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `json_to_record` and its kin: objects whose members become columns that the query defines.
public final class JsonFields {
    private JsonFields() {}

    public static void register(Registry registry) {
        for (String name : List.of("json_populate_record", "jsonb_populate_record")) {
            registry.binding(
                    name,
                    signature ->
                            (c, a) -> {
                                SqlType type = rowType(signature.resultType(), name);
                                return a[1] == null
                                        ? a[0]
                                        : populated(type, a[0], object(source(a[1])), c.format());
                            });
            registry.binding(
                    name + "set",
                    signature ->
                            (c, a) -> {
                                SqlType type = rowType(signature.resultType(), name + "set");
                                return a[1] == null
                                        ? null
                                        : rows(name + "set", type, a[0], a[1], c.format());
                            });
        }

        for (String name : List.of("json_to_record", "jsonb_to_record")) {
            registry.binding(
                    name,
                    signature ->
                            (c, a) ->
                                    populated(
                                            signature.resultType(),
                                            null,
                                            object(source(a[0])),
                                            c.format()));
            registry.binding(
                    name + "set",
                    signature ->
                            (c, a) ->
                                    a[0] == null
                                            ? null
                                            : rows(
                                                    name + "set",
                                                    signature.resultType(),
                                                    null,
                                                    a[0],
                                                    c.format()));
        }
    }

    /// Whether a function of this name fills the record that a column definition list describes.
    public static boolean readsDefinedColumns(String function) {
        return function.startsWith("json_to_record") || function.startsWith("jsonb_to_record");
    }

    /// Converts the objects of an array as they are read.
    private static Iterator<?> rows(
            String function,
            SqlType type,
            @Nullable Object base,
            Object document,
            SessionFormat format) {
        JsonPiece json = source(document);
        String what =
                function.startsWith("jsonb")
                        ? "a non-array"
                        : json instanceof JsonPiece.Scalar ? "a scalar" : "an object";
        return objects(json, function, what).stream()
                .map(each -> populated(type, base, each, format))
                .iterator();
    }

    private static SqlType rowType(SqlType type, String function) {
        if (type.kind() != TypeKind.RECORD) {
            throw new QuorateException(
                    ErrorCode.DATATYPE_MISMATCH,
                    "first argument of " + function + " must be a row type");
        }
        if (!type.hasKnownFields()) {
            throw FunctionErrors.unsupported(
                    "could not determine row type for result of " + function);
        }
        return type;
    }

    private static JsonPiece source(@Nullable Object json) {
        return JsonPiece.parse(
                json instanceof Json value ? JsonFormat.format(value) : String.valueOf(json));
    }

    /// A row with the object's members, and the fields of `base` for those that it lacks.
    private static List<TypedDatum> populated(
            SqlType type, @Nullable Object base, JsonPiece json, SessionFormat format) {
        List<TypedDatum> row = new ArrayList<>();
        for (SqlType.Field field : type.fields()) {
            Object value =
                    base instanceof List<?> old ? ((TypedDatum) old.get(row.size())).value() : null;
            JsonPiece member = ((JsonPiece.Object) json).get(field.name());
            if (member instanceof JsonPiece.Object && field.type().hasKnownFields()) {
                value = populated(field.type(), value, member, format);
            } else if (member != null) {
                value =
                        member.isNull()
                                ? null
                                : new Conversion(field.name(), format).value(member, field.type());
            }
            row.add(new TypedDatum(field.name(), field.type(), value));
        }
        return row;
    }

    private static JsonPiece object(JsonPiece json) {
        if (json instanceof JsonPiece.Object) {
            return json;
        }
        throw FunctionErrors.invalidParameter(
                "cannot call populate_composite on "
                        + (json instanceof JsonPiece.Array ? "an array" : "a scalar"));
    }

    private static List<JsonPiece> objects(JsonPiece json, String function, String otherwise) {
        if (!(json instanceof JsonPiece.Array array)) {
            throw FunctionErrors.invalidParameter("cannot call " + function + " on " + otherwise);
        }
        for (JsonPiece element : array.elements()) {
            if (!(element instanceof JsonPiece.Object)) {
                throw FunctionErrors.invalidParameter(
                        "argument of " + function + " must be an array of objects");
            }
        }
        return array.elements();
    }

    /// Converts a JSON array to an array, or an object to a row.
    static Object structure(Json json, SqlType type, SessionFormat format) {
        Conversion conversion = new Conversion(null, format);
        JsonPiece piece = source(json);
        return type.isArray()
                ? conversion.array(piece, type)
                : populated(type, null, object(piece), format);
    }

    /// @param key of the member, for the hints of errors; null for a whole document
    private record Conversion(@Nullable String key, SessionFormat format) {
        Object value(JsonPiece json, SqlType type) {
            String string = json instanceof JsonPiece.Scalar scalar ? scalar.string() : null;
            return switch (type.kind()) {
                case JSON -> json.text();
                case RECORD ->
                        string == null
                                ? populated(type, null, object(json), format)
                                : read(type, string);
                case JSONB -> JsonValues.parse(json.text());
                case ARRAY -> string == null ? array(json, type) : read(type, string);
                default -> read(type, string == null ? json.text() : string);
            };
        }

        private Object read(SqlType type, String text) {
            return TypmodCoercion.coerceToTypmod(type, TypeText.decode(type, text, format), false);
        }

        private SqlArray array(JsonPiece json, SqlType type) {
            int[] lengths = new int[depth(json)];
            Arrays.fill(lengths, -1);
            if (lengths.length == 0) {
                throw expectedArray("the value of key \"" + key + "\"");
            }
            SqlType elementType =
                    Check.present(type.elementWithTypmod(), "array types have elements");
            List<@Nullable Object> elements = new ArrayList<>();
            collect(json, elementType, "", 0, lengths, elements);
            SqlType plain = elementType.withTypmod(-1);
            if (elements.isEmpty()) {
                return SqlArray.empty(plain);
            }
            int[] lows = new int[lengths.length];
            Arrays.fill(lows, 1);
            return new SqlArray(plain, lengths, lows, elements.toArray());
        }

        /// The number of dimensions, as the first elements show it.
        private static int depth(JsonPiece json) {
            int depth = 0;
            JsonPiece at = json;
            while (at instanceof JsonPiece.Array array) {
                depth++;
                at = array.elements().isEmpty() ? null : array.elements().getFirst();
            }
            return depth;
        }

        private void collect(
                JsonPiece json,
                SqlType type,
                String subscripts,
                int dimension,
                int[] lengths,
                List<@Nullable Object> elements) {
            if (dimension == lengths.length) {
                elements.add(json.isNull() ? null : value(json, type));
                return;
            }
            if (!(json instanceof JsonPiece.Array array)) {
                throw expectedArray("the array element " + subscripts + " of key \"" + key + "\"");
            }
            int length = array.elements().size();
            if (lengths[dimension] >= 0 && lengths[dimension] != length) {
                throw new QuorateException(
                                ErrorCode.INVALID_TEXT_REPRESENTATION, "malformed JSON array")
                        .withDetail(
                                "Multidimensional arrays must have sub-arrays with matching"
                                        + " dimensions.");
            }
            lengths[dimension] = length;
            for (int i = 0; i < length; i++) {
                String inner = subscripts + "[" + i + "]";
                collect(array.elements().get(i), type, inner, dimension + 1, lengths, elements);
            }
        }

        private QuorateException expectedArray(String place) {
            QuorateException error =
                    new QuorateException(
                            ErrorCode.INVALID_TEXT_REPRESENTATION, "expected JSON array");
            return key == null ? error : error.withHint("See " + place + ".");
        }
    }
}
