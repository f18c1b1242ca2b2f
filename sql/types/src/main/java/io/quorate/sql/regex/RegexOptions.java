package io.quorate.sql.regex;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;

/// What the option letters of a pattern ask for. Owned by one parser.
final class RegexOptions {
    enum Syntax {
        ADVANCED,
        EXTENDED,
        BASIC,
        LITERAL
    }

    Syntax syntax = Syntax.ADVANCED;
    CharClasses classes = CharClasses.DEFAULT;
    boolean ignoresCase;

    /// White space and `#` comments are ignored.
    boolean isExpanded;

    /// `.` and `[^…]` match no newline.
    boolean stopsAtNewline;

    /// `^` and `$` match at newlines too.
    boolean anchorsAtNewline;

    /// `\p{…}`, `\h`, `\z` and `\Q…\E` mean what they do in Java.
    boolean hasJavaEscapes;

    /// The flags argument of a function, in which `g` is the caller's concern. 22023 for an unknown letter.
    static RegexOptions of(String flags, CharClasses classes) {
        RegexOptions options = new RegexOptions();
        options.classes = classes;
        for (int at = 0; at < flags.length(); at++) {
            if (flags.charAt(at) != 'g' && !options.apply(flags.charAt(at))) {
                throw new QuorateException(
                        ErrorCode.INVALID_PARAMETER_VALUE,
                        "invalid regular expression option: \"%c\""
                                .formatted(flags.codePointAt(at)));
            }
        }
        return options;
    }

    /// False for an unknown letter.
    boolean apply(int letter) {
        switch (letter) {
            case 'b' -> syntax = Syntax.BASIC;
            case 'e' -> syntax = Syntax.EXTENDED;
            case 'q' -> syntax = Syntax.LITERAL;
            case 'c', 'i' -> ignoresCase = letter == 'i';
            case 't', 'x' -> isExpanded = letter == 'x';
            case 'm', 'n', 'p', 's', 'w' -> {
                stopsAtNewline = letter != 's' && letter != 'w';
                anchorsAtNewline = letter != 's' && letter != 'p';
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    RegexOptions copy() {
        RegexOptions copy = new RegexOptions();
        copy.syntax = syntax;
        copy.classes = classes;
        copy.ignoresCase = ignoresCase;
        copy.isExpanded = isExpanded;
        copy.stopsAtNewline = stopsAtNewline;
        copy.anchorsAtNewline = anchorsAtNewline;
        copy.hasJavaEscapes = hasJavaEscapes;
        return copy;
    }
}
