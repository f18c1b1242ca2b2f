package io.quorate.sql.textsearch.headline;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.textsearch.token.Characters;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.numeric.NumberText;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// The options of `ts_headline`.
///
/// @param shortWordBytes words of up to this length do not begin or end a passage, unless they match
/// @param fragmentsMax 0 for a single passage that covers a match
public record HeadlineOptions(
        int wordsMin,
        int wordsMax,
        int shortWordBytes,
        int fragmentsMax,
        boolean highlightsAll,
        String startMark,
        String stopMark,
        String delimiter) {
    public static final HeadlineOptions DEFAULT = parse("");

    /// Reads a list such as `MaxWords=10, StartSel="<em>"`.
    public static HeadlineOptions parse(String text) {
        int wordsMin = 15;
        int wordsMax = 35;
        int shortWord = 3;
        int fragments = 0;
        boolean all = false;
        String start = "<b>";
        String stop = "</b>";
        String delimiter = " ... ";
        for (Map.Entry<String, String> option : new OptionList(text).parse()) {
            String value = option.getValue();
            switch (option.getKey().toLowerCase(Locale.ROOT)) {
                case "minwords" -> wordsMin = integer(value);
                case "maxwords" -> wordsMax = integer(value);
                case "shortword" -> shortWord = integer(value);
                case "maxfragments" -> fragments = integer(value);
                case "highlightall" ->
                        all =
                                Set.of("1", "on", "true", "t", "y", "yes")
                                        .contains(value.toLowerCase(Locale.ROOT));
                case "startsel" -> start = mark("StartSel", value);
                case "stopsel" -> stop = mark("StopSel", value);
                case "fragmentdelimiter" -> delimiter = mark("FragmentDelimiter", value);
                default ->
                        throw invalid(
                                "unrecognized headline parameter: \"" + option.getKey() + "\"");
            }
        }
        if (!all) {
            require(wordsMin < wordsMax, "MinWords should be less than MaxWords");
            require(wordsMin > 0, "MinWords should be positive");
            require(shortWord >= 0, "ShortWord should be >= 0");
            require(fragments >= 0, "MaxFragments should be >= 0");
        }
        return new HeadlineOptions(
                wordsMin, wordsMax, shortWord, fragments, all, start, stop, delimiter);
    }

    /// How many tokens a cover may span.
    long coverTokensMax() {
        long tokens = Math.clamp(10L * wordsMax, 100, Integer.MAX_VALUE);
        return tokens * Math.max(fragmentsMax, 1);
    }

    private static int integer(String value) {
        return (int) NumberText.parseInteger(SqlType.INT4, value);
    }

    private static String mark(String name, String value) {
        require(
                Characters.byteLength(value) <= Short.MAX_VALUE,
                "value for \"" + name + "\" is too long");
        return value;
    }

    private static void require(boolean holds, String message) {
        if (!holds) {
            throw invalid(message);
        }
    }

    private static QuorateException invalid(String message) {
        return new QuorateException(ErrorCode.INVALID_PARAMETER_VALUE, message);
    }
}
