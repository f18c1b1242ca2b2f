package io.quorate.sql.session.copy;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.text.CharacterEncoding;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.parse.ast.Option.Value;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// How rows are written.
///
/// @param nullText what stands for NULL
/// @param matchHeader whether the first line must name the columns
/// @param forceQuote columns whose values csv always quotes; null for all
/// @param forceNull columns in which the null text is NULL also when quoted
/// @param forceNotNull columns in which it is a value also when not quoted
public record CopyOptions(
        boolean binary,
        boolean csv,
        char delimiter,
        String nullText,
        boolean header,
        boolean matchHeader,
        char quote,
        char escape,
        @Nullable List<String> forceQuote,
        List<String> forceNull,
        List<String> forceNotNull,
        CharacterEncoding encoding) {

    /// Reads the options of a statement; SYNTAX_ERROR, INVALID_PARAMETER_VALUE or
    /// FEATURE_NOT_SUPPORTED for what is no option, no value, or not carried out.
    ///
    /// @param clientEncoding applies unless an option names an encoding
    public static CopyOptions of(
            List<Option> options, boolean from, CharacterEncoding clientEncoding) {
        CharacterEncoding encoding = clientEncoding;
        String format = format(options);
        boolean binary = format.equals("binary");
        boolean csv = format.equals("csv");
        String delimiter = csv ? "," : "\t";
        String nullText = csv ? "" : "\\N";
        boolean header = false;
        boolean matchHeader = false;
        String quote = "\"";
        String escape = null;
        List<String> forceQuote = List.of();
        boolean forceAll = false;
        List<String> forceNull = List.of();
        List<String> forceNotNull = List.of();
        Set<String> given = new HashSet<>();
        for (Option option : options) {
            if (!given.add(option.name())) {
                throw new QuorateException(
                                ErrorCode.SYNTAX_ERROR, "conflicting or redundant options")
                        .withPosition(option.position());
            }
            checkApplies(option, csv, from);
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
                case "freeze" -> {
                    // It saves PostgreSQL a later vacuum, and rows need none here.
                    boolean _ = option.flag();
                }
                case "quote" -> quote = option.text();
                case "escape" -> escape = option.text();
                case "encoding" -> encoding = encodingOf(option);
                case "force_quote" -> {
                    forceAll = option.value() instanceof Value.Star;
                    forceQuote = forceAll ? List.of() : names(option);
                }
                case "force_null" -> forceNull = names(option);
                case "force_not_null" -> forceNotNull = names(option);
                case "default", "log_verbosity", "on_error", "reject_limit" ->
                        throw unsupported("COPY option \"" + option.name() + "\" is not supported")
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
                        forceAll ? null : forceQuote,
                        forceNull,
                        forceNotNull,
                        encoding)
                .requireUnambiguous();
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
        if ((header && (isMatch(option) || option.flag()))
                || option.name().equals("delimiter")
                || option.name().equals("null")) {
            throw new QuorateException(
                            header ? ErrorCode.FEATURE_NOT_SUPPORTED : ErrorCode.SYNTAX_ERROR,
                            "cannot specify "
                                    + option.name().toUpperCase(Locale.ROOT)
                                    + " in BINARY mode")
                    .withPosition(option.position());
        }
    }

    private static void checkApplies(Option option, boolean csv, boolean from) {
        String name = option.name();
        boolean isForce = List.of("force_quote", "force_null", "force_not_null").contains(name);
        if (!csv && (isForce || name.equals("quote") || name.equals("escape"))) {
            throw unsupported("COPY " + name.replace('_', ' ') + " available only in CSV mode");
        }
        if (isForce && from == name.equals("force_quote")) {
            throw unsupported(
                    "COPY "
                            + name.replace('_', ' ')
                            + " only available using COPY "
                            + (from ? "TO" : "FROM"));
        }
    }

    private static List<String> names(Option option) {
        if (option.value() instanceof Value.Items items) {
            return items.items();
        }
        throw invalid("argument to option \"" + option.name() + "\" must be a list of column names")
                .withPosition(option.position());
    }

    /// Refuses characters with which written data could not be read back.
    private CopyOptions requireUnambiguous() {
        if (delimiter == '\n' || delimiter == '\r') {
            throw invalid("COPY delimiter cannot be newline or carriage return");
        }
        if (nullText.contains("\n") || nullText.contains("\r")) {
            throw invalid("COPY null representation cannot use newline or carriage return");
        }
        if (!csv && String.valueOf(delimiter).matches("[\\\\.a-z0-9]")) {
            throw invalid("COPY delimiter cannot be \"" + delimiter + "\"");
        }
        if (csv && delimiter == quote) {
            throw invalid("COPY delimiter and quote must be different");
        }
        if (nullText.indexOf(delimiter) >= 0) {
            throw unsupported("COPY delimiter must not appear in the NULL specification");
        }
        if (csv && nullText.indexOf(quote) >= 0) {
            throw unsupported("CSV quote character must not appear in the NULL specification");
        }
        return this;
    }

    /// Checks that the FORCE options name only copied columns.
    ///
    /// @param exists whether the table or query has a column of the name
    public void requireColumns(List<String> copied, Predicate<String> exists) {
        requireColumns("FORCE_QUOTE", forceQuote == null ? List.of() : forceQuote, copied, exists);
        requireColumns("FORCE_NOT_NULL", forceNotNull, copied, exists);
        requireColumns("FORCE_NULL", forceNull, copied, exists);
    }

    private static void requireColumns(
            String option, List<String> named, List<String> copied, Predicate<String> exists) {
        for (String name : named) {
            if (!copied.contains(name)) {
                throw exists.test(name)
                        ? new QuorateException(
                                ErrorCode.INVALID_COLUMN_REFERENCE,
                                option + " column \"" + name + "\" not referenced by COPY")
                        : new QuorateException(
                                ErrorCode.UNDEFINED_COLUMN,
                                "column \"" + name + "\" does not exist");
            }
        }
    }

    private static QuorateException invalid(String message) {
        return new QuorateException(ErrorCode.INVALID_PARAMETER_VALUE, message);
    }

    private static QuorateException unsupported(String message) {
        return new QuorateException(ErrorCode.FEATURE_NOT_SUPPORTED, message);
    }

    private static char single(String text, String message) {
        if (text.length() != 1 || text.charAt(0) > 127) {
            throw unsupported(message);
        }
        return text.charAt(0);
    }

    private static CharacterEncoding encodingOf(Option option) {
        CharacterEncoding encoding = CharacterEncoding.find(option.text());
        if (encoding == null) {
            throw invalid("argument to option \"encoding\" must be a valid encoding name")
                    .withPosition(option.position());
        }
        return encoding.requireSupported();
    }
}
