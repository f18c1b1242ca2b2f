package io.quorate.sql.ddl.extension;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.extension.ExtensionControl;
import io.quorate.sql.catalog.extension.ExtensionSource;
import io.quorate.sql.parse.lex.Lexer;
import io.quorate.sql.parse.lex.Token;
import io.quorate.sql.parse.lex.TokenKind;
import io.quorate.sql.parse.print.Identifiers;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Turns the file of a script into the SQL to run.
final class ScriptText {
    private static final Pattern ECHO = Pattern.compile("(?<![^\\r\\n])\\\\echo[^\\r\\n]*");
    private static final Pattern PLACEHOLDER =
            Pattern.compile("@extschema@|@extowner@|MODULE_PATHNAME");

    /// What could end a string or a comment around a placeholder, although the name is quoted.
    private static final Pattern UNSAFE = Pattern.compile("[\"$'\\\\\\n\\r]|\\*/|/\\*");

    private ScriptText() {}

    /// Removes the `\echo` lines, and replaces the placeholders. Throws 22P02 for an unsafe name.
    static String expand(
            ExtensionSource source,
            String file,
            ExtensionControl control,
            String schema,
            String owner) {
        return PLACEHOLDER
                .matcher(ECHO.matcher(source.text(file)).replaceAll(""))
                .replaceAll(found ->
                        Matcher.quoteReplacement(
                                switch (found.group()) {
                                    case "@extowner@" -> quoted(owner, "owner", source);
                                    case "@extschema@" ->
                                            control.isRelocatable() && !source.isBuiltIn()
                                                    ? found.group()
                                                    : quoted(schema, "schema", source);
                                    default ->
                                            control.parameters()
                                                    .getOrDefault("module_pathname", found.group());
                                }));
    }

    /// Built-in scripts have no placeholder in a string or a comment.
    private static String quoted(String name, String kind, ExtensionSource source) {
        if (!source.isBuiltIn() && UNSAFE.matcher(name).find()) {
            throw new QuorateException(
                            ErrorCode.INVALID_TEXT_REPRESENTATION,
                            "invalid character in extension \"%s\" %s: must not contain any of \"\"$'\\\""
                                    .formatted(source.name(), kind))
                    .withHint("Nor may the name contain a line break, /* or */.");
        }
        return Identifiers.quote(name);
    }

    /// Returns the error of a script, or one that names its need for a C library. Such a script may
    /// fail before its first C function, as at the definition of a base type.
    static QuorateException explained(QuorateException error, String extension, String sql) {
        return (error.code() == ErrorCode.FEATURE_NOT_SUPPORTED
                                || error.code() == ErrorCode.UNDEFINED_OBJECT)
                        && hasLanguageC(sql)
                ? new QuorateException(
                                ErrorCode.FEATURE_NOT_SUPPORTED,
                                "extension \""
                                        + extension
                                        + "\" needs a C library, which Quorate cannot load")
                        .withDetail(
                                "Its script has a function in LANGUAGE c, and failed with: "
                                        + error.message())
                        .withHint("A registered extension can have routines in SQL and PL/pgSQL.")
                : error;
    }

    private static boolean hasLanguageC(String sql) {
        Lexer lexer = new Lexer(sql);
        boolean followsLanguage = false;
        for (Token token = lexer.next(); token.kind() != TokenKind.END; token = lexer.next()) {
            if (followsLanguage && token.text().equalsIgnoreCase("c")) {
                return true;
            }
            followsLanguage = token.is("language");
        }
        return false;
    }
}
