package io.quorate.sql.regex;

import java.util.List;

/// The collating elements of `[.name.]` and `[=name=]`: one character, or its name in POSIX.
final class CharacterNames {
    /// ASCII in order, without the letters. A slash separates the names of one character.
    private static final List<String> NAMES =
            List.of(
                    """
                    NUL SOH STX ETX EOT ENQ ACK BEL/alert BS/backspace HT/tab LF/newline VT/vertical-tab
                    FF/form-feed CR/carriage-return SO SI DLE DC1 DC2 DC3 DC4 NAK SYN ETB CAN EM SUB ESC
                    IS4/FS IS3/GS IS2/RS IS1/US space exclamation-mark quotation-mark number-sign
                    dollar-sign percent-sign ampersand apostrophe left-parenthesis right-parenthesis
                    asterisk plus-sign comma hyphen/hyphen-minus period/full-stop slash/solidus zero one
                    two three four five six seven eight nine colon semicolon less-than-sign equals-sign
                    greater-than-sign question-mark commercial-at left-square-bracket
                    backslash/reverse-solidus right-square-bracket circumflex/circumflex-accent
                    underscore/low-line grave-accent left-brace/left-curly-bracket vertical-line
                    right-brace/right-curly-bracket tilde DEL
                    """
                            .split("\\s"));

    private CharacterNames() {}

    static int resolve(String name) {
        if (name.codePointCount(0, name.length()) == 1) {
            return name.codePointAt(0);
        }
        int index = 0;
        for (int c = 0; c < 0x80; c++) {
            if (!Character.isLetter(c) && List.of(NAMES.get(index++).split("/")).contains(name)) {
                return c;
            }
        }
        throw PatternReader.invalid("invalid collating element");
    }
}
