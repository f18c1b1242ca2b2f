package io.quorate.sql.textsearch.headline;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.textsearch.token.Characters;
import io.quorate.sql.type.ValueSize;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/// Reads `name=value` pairs between commas or spaces. A name may be in double quotes, a value in either kind.
final class OptionList {
    private final String text;
    private int offset;

    OptionList(String text) {
        this.text = text;
    }

    List<Map.Entry<String, String>> parse() {
        List<Map.Entry<String, String>> options = new ArrayList<>();
        take(OptionList::separates);
        while (offset < text.length()) {
            String name = accept("\"") ? quoted('"') : take(c -> c != '=' && !isSpace(c));
            take(OptionList::isSpace);
            if (!accept("=")) {
                throw malformed();
            }
            take(OptionList::isSpace);
            options.add(Map.entry(name, value()));
            ValueSize.checkElements(4L * options.size());
            take(OptionList::separates);
        }
        return options;
    }

    private String value() {
        if (offset == text.length()) {
            throw malformed();
        }
        if (accept("'") || accept("E'")) {
            return quoted('\'');
        }
        if (accept("\"")) {
            return quoted('"');
        }
        // Even a comma begins a value.
        String word = text.charAt(offset++) + take(c -> !separates(c));
        return word.matches("[+-]?0*\\d{1,9}") ? Integer.toString(Integer.parseInt(word)) : word;
    }

    /// A doubled quote stands for one, and between single quotes so does a doubled backslash.
    private String quoted(char quote) {
        StringBuilder value = new StringBuilder();
        while (offset < text.length()) {
            char c = text.charAt(offset++);
            boolean mayDouble = c == quote || (c == '\\' && quote == '\'');
            boolean isDoubled = mayDouble && accept(String.valueOf(c));
            if (c == quote && !isDoubled) {
                return value.toString();
            }
            value.append(c);
        }
        throw malformed();
    }

    private boolean accept(String expected) {
        boolean isThere = text.startsWith(expected, offset);
        offset += isThere ? expected.length() : 0;
        return isThere;
    }

    private String take(IntPredicate belongs) {
        int start = offset;
        while (offset < text.length() && belongs.test(text.charAt(offset))) {
            offset++;
        }
        return text.substring(start, offset);
    }

    private static boolean separates(int c) {
        return c == ',' || isSpace(c);
    }

    private static boolean isSpace(int c) {
        return c < 0x80 && Characters.isSpace(c);
    }

    private QuorateException malformed() {
        return new QuorateException(
                ErrorCode.SYNTAX_ERROR, "invalid parameter list format: \"" + text + "\"");
    }
}
