package io.quorate.sql.session.copy;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.parse.ast.Option.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// How rows are written.
///
/// @param nullText what stands for NULL
/// @param matchHeader whether the first line must name the columns
/// @param freeze accepted for PostgreSQL's scripts; it has no effect
/// @param forceQuote columns whose values csv always quotes; null for all
public record CopyOptions(
        boolean binary,
        boolean csv,
        char delimiter,
        String nullText,
        boolean header,
        boolean matchHeader,
        char quote,
        char escape,
        boolean freeze,
        @Nullable List<String> forceQuote) {

    /// Reads the options of a statement; SYNTAX_ERROR, INVALID_PARAMETER_VALUE or
    /// FEATURE_NOT_SUPPORTED for what is no option, no value, or not carried out.
    public static CopyOptions of(List<Option> options) {
        String format = format(options);
        boolean binary = format.equals("binary");
        boolean csv = format.equals("csv");
        String delimiter = csv ? "," : "\t";
        String nullText = csv ? "" : "\\N";
        boolean header = false;
        boolean matchHeader = false;
        boolean freeze = false;
        String quote = "\"";
        String escape = null;
        List<String> forceQuote = new ArrayList<>();
        boolean forceAll = false;
        for (Option option : options) {
            if (binary) {
                refuseInBinary(option);
            }
            switch (option.name()) {
                case "format" -> {
                    // Read before.
                }
                case "delimiter" -> delimiter = option.text();
                case "null" -> nullText = option.text();
                case "header" -> {
                    matchHeader = isMatch(option);
                    header = matchHeader || option.flag();
                }
                case "freeze" -> freeze = option.flag();
                case "quote" -> quote = option.text();
                case "escape" -> escape = option.text();
                case "encoding" -> checkEncoding(option);
                case "force_quote" -> {
                    forceAll = option.value() instanceof Value.Star;
                    if (option.value() instanceof Value.Items items) {
                        forceQuote.addAll(items.items());
                    }
                }
                case "force_null", "force_not_null" ->
                        throw new QuorateException(
                                        ErrorCode.FEATURE_NOT_SUPPORTED,
                                        "COPY option \""
                                                + option.name()
                                                + "\" is not supported yet")
                                .withPosition(option.position());
                default ->
                        throw new QuorateException(
                                        ErrorCode.SYNTAX_ERROR,
                                        "option \"" + option.name() + "\" not recognized")
                                .withPosition(option.position());
            }
        }
        return new CopyOptions(
                binary,
                csv,
                single(delimiter, "COPY delimiter must be a single one-byte character"),
                nullText,
                header,
                matchHeader,
                single(quote, "COPY quote must be a single one-byte character"),
                single(
                        escape == null ? quote : escape,
                        "COPY escape must be a single one-byte character"),
                freeze,
                forceAll ? null : List.copyOf(forceQuote));
    }

    private static boolean isMatch(Option option) {
        return option.value() instanceof Value.Text given
                && given.text().toLowerCase(Locale.ROOT).equals("match");
    }

    boolean quotes(String column) {
        List<String> forced = forceQuote;
        return forced == null || forced.contains(column);
    }

    private static String format(List<Option> options) {
        for (Option option : options) {
            if (option.name().equals("format")) {
                String format = option.text().toLowerCase(Locale.ROOT);
                if (!List.of("text", "csv", "binary").contains(format)) {
                    throw new QuorateException(
                                    ErrorCode.INVALID_PARAMETER_VALUE,
                                    "COPY format \"" + option.text() + "\" not recognized")
                            .withPosition(option.position());
                }
                return format;
            }
        }
        return "text";
    }

    private static void refuseInBinary(Option option) {
        boolean header = option.name().equals("header");
        if (header || option.name().equals("delimiter") || option.name().equals("null")) {
            throw new QuorateException(
                            header ? ErrorCode.FEATURE_NOT_SUPPORTED : ErrorCode.SYNTAX_ERROR,
                            "cannot specify "
                                    + option.name().toUpperCase(Locale.ROOT)
                                    + " in BINARY mode")
                    .withPosition(option.position());
        }
    }

    private static void checkEncoding(Option option) {
        String name = option.text().replace("-", "").toUpperCase(Locale.ROOT);
        if (!name.equals("UTF8")) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "COPY in encoding \"" + option.text() + "\" is not supported")
                    .withPosition(option.position());
        }
    }

    private static char single(String text, String message) {
        if (text.length() != 1 || text.charAt(0) > 127) {
            throw new QuorateException(ErrorCode.FEATURE_NOT_SUPPORTED, message);
        }
        return text.charAt(0);
    }
}
