package io.quorate.sql.session.setting;

import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.parse.lex.BackslashStrings;
import java.util.function.Consumer;

/// Applies a session's `standard_conforming_strings` to the SQL text that it receives and shows.
public record StringSyntax(Settings settings) {
    static final String WARNING_SETTING = "escape_string_warning";

    /// Returns the text in standard syntax, and warns of each literal that relies on the setting.
    public String read(String sql) {
        return read(sql, this::warn);
    }

    /// Returns the text in standard syntax, for a statement whose turn has not come.
    public String readAhead(String sql) {
        return read(sql, _ -> {});
    }

    private String read(String sql, Consumer<Character> onLiteral) {
        String standard = isStandard() ? sql : BackslashStrings.toStandard(sql, onLiteral);
        if (settings.clientEncoding().embedsAscii()) {
            BackslashStrings.refuseEscapedQuotes(standard);
        }
        return standard;
    }

    /// Returns a definition as the session would have to write it.
    public String show(String definition) {
        return isStandard() ? definition : BackslashStrings.fromStandard(definition);
    }

    private boolean isStandard() {
        return settings.forStatements().hasStandardStrings();
    }

    private void warn(char escaped) {
        if (settings.require(WARNING_SETTING).equals("on")) {
            String what = escaped == '\\' || escaped == '\'' ? "\\" + escaped : "escape";
            settings.send(
                    new Notice(
                            "WARNING",
                            "22P06",
                            "nonstandard use of " + what + " in a string literal",
                            null,
                            "Write the literal as E'...', or set escape_string_warning to off."));
        }
    }
}
