package io.quorate.sql.json.path;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.json.Json;
import io.quorate.sql.json.path.PathNode.Method;
import io.quorate.sql.pattern.ParsedDateTime;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// `.size()`, `.double()` and the others.
final class PathMethods {
    /// The decimal digits that a double surely has.
    private static final MathContext DOUBLE = new MathContext(15, RoundingMode.HALF_EVEN);

    private static final Pattern NUMBER =
            Pattern.compile("[+-]?+(?:\\d++\\.?+\\d*+|\\.\\d++)(?:[eE][+-]?+\\d++)?+");
    private static final Pattern ZERO = Pattern.compile("[-+0.]++(?:[eE].*+)?+");

    private PathMethods() {}

    /// Whether in lax mode the method is for the elements of an array, not for the array.
    static boolean opensArrays(Method method) {
        return method != Method.TYPE && method != Method.SIZE;
    }

    /// @param dateTime the item's value, if `.datetime()` produced it
    static Json apply(Method method, Json item, @Nullable ParsedDateTime dateTime) {
        return switch (method) {
            case TYPE ->
                    new Json.Text(dateTime == null ? item.typeName() : dateTime.kind().typeName());
            case SIZE ->
                    Json.of(
                            BigDecimal.valueOf(
                                    item instanceof Json.Array array
                                            ? array.elements().size()
                                            : 1));
            case DOUBLE -> toDouble(item);
            case CEILING -> Json.of(number(method, item).setScale(0, RoundingMode.CEILING));
            case FLOOR -> Json.of(number(method, item).setScale(0, RoundingMode.FLOOR));
            case ABS -> Json.of(number(method, item).abs());
        };
    }

    private static BigDecimal number(Method method, Json item) {
        if (item instanceof Json.Number number) {
            return number.value();
        }
        throw notNumeric(
                "jsonpath item method ."
                        + PathParser.nameOf(method)
                        + "() can only be applied to a numeric value");
    }

    private static Json toDouble(Json item) {
        if (item instanceof Json.Number number) {
            if (!fitsDouble(number.value())) {
                throw notNumeric(
                        "numeric argument of jsonpath item method .double() is out of range for"
                                + " type double precision");
            }
            return number;
        }
        if (!(item instanceof Json.Text text)) {
            throw notNumeric(
                    "jsonpath item method .double() can only be applied to a string or numeric"
                            + " value");
        }
        String trimmed = text.value().trim();
        double value = NUMBER.matcher(trimmed).matches() ? Double.parseDouble(trimmed) : Double.NaN;
        if (!Double.isFinite(value) || value == 0 && !ZERO.matcher(trimmed).matches()) {
            throw notNumeric(
                    "string argument of jsonpath item method .double() is not a valid"
                            + " representation of a double precision number");
        }
        return Json.of(new BigDecimal(value).round(DOUBLE).stripTrailingZeros());
    }

    private static boolean fitsDouble(BigDecimal number) {
        double value = number.doubleValue();
        return Double.isFinite(value) && (value != 0 || number.signum() == 0);
    }

    private static QuorateException notNumeric(String message) {
        return PathRun.failure(ErrorCode.NON_NUMERIC_SQL_JSON_ITEM, message);
    }
}
