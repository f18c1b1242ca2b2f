package io.quorate.sql.function.json;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.Signature;
import io.quorate.sql.function.registry.Args;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.JsonFormat;
import io.quorate.sql.json.path.JsonPath;
import io.quorate.sql.json.path.PathSearch;
import io.quorate.sql.pattern.ParsedDateTime;
import io.quorate.sql.regex.CharClasses;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.TypeNames;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.sql.type.encoding.TypmodCoercion;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Evaluates JSON_EXISTS, JSON_QUERY or JSON_VALUE at one place of call. The constants are the positions of the
/// arguments.
final class JsonSearches implements Implementation {
    private static final int DOCUMENT = 0;
    private static final int PATH = 1;

    /// The name of the [CharClasses] for `like_regex`.
    private static final int CLASSES = 2;

    /// The name of the column of JSON_TABLE; null elsewhere.
    private static final int COLUMN = 3;

    /// The least number of items that are wrapped in an array; null for no wrapper.
    private static final int WRAPPED_FROM = 4;

    private static final int OMITS_QUOTES = 5;

    // The words of a behavior, followed by the value of DEFAULT.
    private static final int ON_EMPTY = 6;
    private static final int ON_ERROR = 8;

    /// Names and values in turn.
    private static final int VARIABLES = 10;

    private final SqlJsonFunction function;
    private final List<SqlType> types;
    private final SqlType result;
    private final Function<CallContext, SessionFormat> formats;

    JsonSearches(SqlJsonFunction function, Signature signature) {
        this.function = function;
        types = signature.argumentTypes();
        result = signature.resultType();
        // The values of DEFAULT have the result's type.
        formats = SqlJsonFunction.formatFor(types);
    }

    @Override
    public @Nullable Object call(CallContext context, @Nullable Object[] arguments) {
        if (!(arguments[DOCUMENT] instanceof Json document)
                || !(arguments[PATH] instanceof JsonPath path)) {
            return null;
        }
        SessionFormat format = formats.apply(context);
        PathSearch search =
                PathVariables.of(types, arguments, VARIABLES, format)
                        .search(
                                path.with(CharClasses.valueOf(Args.textAt(arguments, CLASSES))),
                                document,
                                context);
        String column = (String) arguments[COLUMN];
        try {
            if (function == SqlJsonFunction.JSON_EXISTS) {
                return truth(search.exists(), format);
            }
            List<Json> items = search.items();
            if (!items.isEmpty()) {
                return function == SqlJsonFunction.JSON_QUERY
                        ? query(items, arguments, format)
                        : value(scalar(items, column), search, context);
            }
        } catch (QuorateException error) {
            if (!isHandled(error) || "ERROR".equals(arguments[ON_ERROR])) {
                throw error;
            }
            return fallback(arguments, ON_ERROR, format);
        }
        if ("ERROR".equals(arguments[ON_EMPTY])) {
            throw new QuorateException(
                    ErrorCode.NO_SQL_JSON_ITEM,
                    "no SQL/JSON item found for specified path"
                            + (column == null ? "" : " of column \"" + column + "\""));
        }
        return fallback(arguments, ON_EMPTY, format);
    }

    /// Whether ON ERROR applies to an error.
    static boolean isHandled(QuorateException error) {
        return error.code().isDataException()
                && error.code() != ErrorCode.INVALID_REGULAR_EXPRESSION;
    }

    private @Nullable Object query(
            List<Json> items, @Nullable Object[] arguments, SessionFormat format) {
        if (arguments[WRAPPED_FROM] instanceof Long least && items.size() >= least) {
            return converted(Json.of(items), format);
        }
        if (items.size() > 1) {
            throw new QuorateException(
                            ErrorCode.MORE_THAN_ONE_SQL_JSON_ITEM,
                            subject((String) arguments[COLUMN])
                                    + " must return single item when no wrapper is requested")
                    .withHint("Use the WITH WRAPPER clause to wrap SQL/JSON items into an array.");
        }
        return Args.booleanAt(arguments, OMITS_QUOTES)
                        && items.getFirst() instanceof Json.Text(String text)
                ? read(text, format)
                : converted(items.getFirst(), format);
    }

    private Json scalar(List<Json> items, @Nullable String column) {
        if (items.size() > 1 || !items.getFirst().isScalar()) {
            throw new QuorateException(
                    items.size() > 1
                            ? ErrorCode.MORE_THAN_ONE_SQL_JSON_ITEM
                            : ErrorCode.SQL_JSON_SCALAR_REQUIRED,
                    subject(column) + " must return single scalar item");
        }
        return items.getFirst();
    }

    private String subject(@Nullable String column) {
        return "JSON path expression "
                + (column == null ? "in " + function : "for column \"" + column + "\"");
    }

    /// Converts a scalar through the text that SQL has for it.
    private @Nullable Object value(Json item, PathSearch search, CallContext context) {
        if (item instanceof Json.Null) {
            return null;
        }
        SessionFormat format = formats.apply(context);
        if (result.kind() == TypeKind.JSON || result.kind() == TypeKind.JSONB) {
            return converted(item, format);
        }
        String text =
                switch (item) {
                    case Json.Text(String string) -> string;
                    case Json.Bool(boolean truth) -> truth ? "t" : "f";
                    default -> JsonFormat.format(item);
                };
        ParsedDateTime.Kind kind = search.dateTimeKind(item);
        if (kind != null) {
            SqlType type = Check.present(TypeNames.parse(kind.typeName()), "it is built in");
            text =
                    TypeText.encode(
                            type, TypeText.decode(type, text, context.format()), context.format());
        }
        return read(text, format);
    }

    private @Nullable Object fallback(
            @Nullable Object[] arguments, int event, SessionFormat format) {
        String behavior = Args.textAt(arguments, event);
        try {
            return switch (behavior) {
                case "TRUE", "FALSE" -> truth(behavior.equals("TRUE"), format);
                case "EMPTY ARRAY" -> converted(Json.of(List.of()), format);
                case "EMPTY OBJECT" -> converted(Json.of(Map.of()), format);
                default -> arguments[event + 1];
            };
        } catch (QuorateException error) {
            if (!isHandled(error)) {
                throw error;
            }
            throw new QuorateException(
                            ErrorCode.DATATYPE_MISMATCH,
                            "could not coerce ON %s expression (%s) to the RETURNING type"
                                    .formatted(event == ON_EMPTY ? "EMPTY" : "ERROR", behavior),
                            error)
                    .withDetail(error.message());
        }
    }

    private Object truth(boolean value, SessionFormat format) {
        return switch (result.kind()) {
            case BOOL -> value;
            case INT4 -> value ? 1L : 0L;
            default -> read(Boolean.toString(value), format);
        };
    }

    private Object converted(Json json, SessionFormat format) {
        return switch (result.kind()) {
            case JSONB -> json;
            case ARRAY, RECORD -> JsonFields.structure(json, result, format);
            default -> read(JsonFormat.format(json), format);
        };
    }

    private Object read(String text, SessionFormat format) {
        return TypmodCoercion.coerceToTypmod(result, TypeText.decode(result, text, format), false);
    }
}
