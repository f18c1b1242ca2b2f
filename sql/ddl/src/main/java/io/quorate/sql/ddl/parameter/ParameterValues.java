package io.quorate.sql.ddl.parameter;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.encoding.TypeText;
import java.util.Locale;
import java.util.regex.Pattern;

/// The values that a storage parameter takes: its type and its bounds.
@FunctionalInterface
interface ParameterValues {
    /// A whole number, which is hexadecimal after `0x` and octal after `0`.
    Pattern WHOLE = Pattern.compile("[-+]?(0[xX]\\p{XDigit}++|\\d++)");

    Pattern DECIMAL = Pattern.compile("[-+]?(\\d++\\.?\\d*+|\\.\\d++)([eE][-+]?\\d++)?");

    /// Returns the normal form of a written value. Throws 22023 if the parameter does not take it.
    String parse(String name, String text);

    static ParameterValues bool() {
        return (name, text) -> {
            Boolean value = TypeText.booleanOf(text);
            if (value == null) {
                throw wrongType("boolean", name, text);
            }
            return value.toString();
        };
    }

    /// Takes integers within bounds. As in PostgreSQL, a fraction is rounded.
    static ParameterValues integer(int min, int max) {
        return (name, text) -> {
            double value;
            try {
                value =
                        WHOLE.matcher(text.strip()).matches()
                                ? Integer.decode(text.strip())
                                : Math.rint(decimal("integer", name, text));
            } catch (NumberFormatException notAnInteger) {
                throw wrongType("integer", name, text);
            }
            if (value < min || value > max) {
                throw outOfBounds(name, text, Integer.toString(min), Integer.toString(max));
            }
            return Integer.toString((int) value);
        };
    }

    /// Takes real numbers from 0 to `max`.
    static ParameterValues real(int max) {
        return (name, text) -> {
            double value = decimal("floating point", name, text);
            if (value < 0 || value > max) {
                throw outOfBounds(name, text, "0.000000", max + ".000000");
            }
            return Double.toString(value);
        };
    }

    /// Takes the words of a regular expression, in any case.
    ///
    /// @param shown the words as an error lists them
    static ParameterValues oneOf(String words, String shown) {
        return (name, text) -> {
            String word = text.toLowerCase(Locale.ROOT);
            if (!word.matches(words)) {
                throw wrongType("enum", name, text).withDetail("Valid values are " + shown + ".");
            }
            return word;
        };
    }

    /// Takes no value, for a parameter that can only be reset.
    static ParameterValues none() {
        return (name, _) -> {
            throw unrecognized(name);
        };
    }

    static QuorateException unrecognized(String name) {
        return invalid("unrecognized parameter \"" + name + "\"");
    }

    static QuorateException invalid(String message) {
        return new QuorateException(ErrorCode.INVALID_PARAMETER_VALUE, message);
    }

    private static double decimal(String type, String name, String text) {
        if (!DECIMAL.matcher(text.strip()).matches()) {
            throw wrongType(type, name, text);
        }
        return Double.parseDouble(text);
    }

    private static QuorateException wrongType(String type, String name, String text) {
        return invalid("invalid value for %s option \"%s\": %s".formatted(type, name, text));
    }

    private static QuorateException outOfBounds(String name, String text, String min, String max) {
        return invalid("value %s out of bounds for option \"%s\"".formatted(text, name))
                .withDetail("Valid values are between \"%s\" and \"%s\".".formatted(min, max));
    }
}
