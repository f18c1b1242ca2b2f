package io.quorate.sql.session.setting;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.SessionFormat.DateOrder;
import io.quorate.sql.type.SessionFormat.DateStyle;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The values of `DateStyle`, such as `ISO, MDY`: how dates are shown, and in which order day and month
/// are read.
final class DateStyles {
    private static final List<String> STYLES = List.of("ISO", "Postgres", "SQL", "German");

    private DateStyles() {}

    static DateStyle style(String value) {
        return DateStyle.valueOf(value.substring(0, value.indexOf(',')).toUpperCase(Locale.ROOT));
    }

    static DateOrder order(String value) {
        return DateOrder.valueOf(value.substring(value.length() - 3));
    }

    /// As SHOW prints it. What is not said stays; but `German` alone means DMY. 22023 for unknown words, and
    /// for two that do not fit together.
    static String accept(String value, String current) {
        DateStyle style = null;
        DateOrder order = null;
        boolean conflicts = false;
        for (String written : value.split(",")) {
            String word = written.strip().toUpperCase(Locale.ROOT);
            DateStyle wordStyle = styleNamed(word);
            DateOrder wordOrder = orderNamed(word);
            if (word.equals("DEFAULT")) {
                wordStyle = style == null ? DateStyle.ISO : style;
                wordOrder = order == null ? DateOrder.MDY : order;
            } else if (wordStyle == null && wordOrder == null) {
                throw invalid(value, "Unrecognized key word: \"" + written.strip() + "\".");
            }
            conflicts |= style != null && wordStyle != null && style != wordStyle;
            conflicts |= order != null && wordOrder != null && order != wordOrder;
            style = wordStyle == null ? style : wordStyle;
            order = wordOrder == null ? order : wordOrder;
        }
        if (conflicts) {
            throw invalid(value, "Conflicting \"datestyle\" specifications.");
        }
        if (order == null) {
            order = style == DateStyle.GERMAN ? DateOrder.DMY : order(current);
        }
        return STYLES.get((style == null ? style(current) : style).ordinal()) + ", " + order;
    }

    private static @Nullable DateStyle styleNamed(String word) {
        return switch (word) {
            case "ISO" -> DateStyle.ISO;
            case "SQL" -> DateStyle.SQL;
            case "GERMAN" -> DateStyle.GERMAN;
            default -> word.startsWith("POSTGRES") ? DateStyle.POSTGRES : null;
        };
    }

    private static @Nullable DateOrder orderNamed(String word) {
        return switch (word) {
            case "YMD" -> DateOrder.YMD;
            case "MDY", "US" -> DateOrder.MDY;
            case "DMY" -> DateOrder.DMY;
            default ->
                    word.startsWith("EURO")
                            ? DateOrder.DMY
                            : word.startsWith("NONEURO") ? DateOrder.MDY : null;
        };
    }

    private static QuorateException invalid(String value, String detail) {
        return new QuorateException(
                        ErrorCode.INVALID_PARAMETER_VALUE,
                        "invalid value for parameter \"DateStyle\": \"" + value + "\"")
                .withDetail(detail);
    }
}
