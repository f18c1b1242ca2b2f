package io.quorate.sql.textsearch.token;

import static io.quorate.sql.textsearch.token.Source.NONE;

/// Recognizes the tags, comments and entities of XML and HTML, and tracks whether the text between tags is code.
final class Markup {
    /// The document ends right after an escaped character in a quoted attribute. PostgreSQL then drops the unfinished tag.
    static final int CUT_OFF = -2;

    private static final int CODE_TAG_LENGTH_MAX = "/script".length();

    private final Source source;
    private boolean isInCode;
    private boolean lacksCommentEnd;

    Markup(Source source) {
        this.source = source;
    }

    /// Whether a `script` or `style` element is open.
    boolean isInCode() {
        return isInCode;
    }

    /// The end of the entity whose `&` is at `start`.
    int entityEnd(int start) {
        int body = start + 1;
        int end;
        if (source.has("#x", body) || source.has("#X", body)) {
            body += 2;
            end = source.skip(body, c -> c < 0x80 && Character.digit(c, 16) >= 0);
        } else if (source.at(body) == '#') {
            body++;
            end = source.skipDigits(body);
        } else {
            end = startsName(source.at(body)) ? nameEnd(body) : body;
        }
        return end > body && source.at(end) == ';' ? end + 1 : NONE;
    }

    /// The end of the tag whose `<` is at `start`, or `NONE` or [#CUT_OFF].
    int tagEnd(int start) {
        if (source.has("<!--", start)) {
            return commentEnd(start + 4);
        }
        if (source.has("<!D", start) || source.has("<!d", start) || source.has("<?x", start)) {
            return attributesEnd(start + 3);
        }
        boolean closes = source.at(start + 1) == '/';
        int name = closes ? start + 2 : start + 1;
        if (!(closes ? Characters.isAsciiLetter(source.at(name)) : startsName(source.at(name)))) {
            return NONE;
        }
        int end = nameEnd(name);
        if (source.has("/>", end)) {
            return end + 2;
        }
        if (source.at(end) != '>' && !Characters.isSpace(source.at(end))) {
            return NONE;
        }
        if (isCodeElement(name, end)) {
            // Also if the tag turns out to be malformed.
            isInCode = !closes;
        }
        return attributesEnd(end);
    }

    private boolean isCodeElement(int start, int end) {
        if (end - start > CODE_TAG_LENGTH_MAX) {
            return false;
        }
        String name = source.text().substring(start, end);
        return Characters.byteLength(name) == name.length()
                && (name.equalsIgnoreCase("script") || name.equalsIgnoreCase("style"));
    }

    private int commentEnd(int body) {
        int close = lacksCommentEnd ? -1 : source.text().indexOf("-->", body);
        lacksCommentEnd = close < 0;
        return close < 0 ? NONE : close + 3;
    }

    private int attributesEnd(int start) {
        int end = source.skip(start, Markup::isUnquotedAttributeCharacter);
        while (source.isOneOf("'\"", end)) {
            end = quotedEnd(end);
            if (end < 0) {
                return end;
            }
            end = source.skip(end, Markup::isUnquotedAttributeCharacter);
        }
        return source.at(end) == '>' ? end + 1 : NONE;
    }

    /// A backslash escapes the next character, unless it directly follows an escaped one.
    private int quotedEnd(int start) {
        int quote = source.at(start);
        boolean followsEscape = false;
        int end = start + 1;
        for (int c = source.at(end); c != quote; c = source.at(end)) {
            if (c == Source.END) {
                return followsEscape ? CUT_OFF : NONE;
            }
            followsEscape = c == '\\' && !followsEscape && source.at(end + 1) != Source.END;
            end += followsEscape ? 1 : 0;
            end += Character.charCount(source.at(end));
        }
        return end + 1;
    }

    private int nameEnd(int start) {
        return source.skip(start, c -> Characters.isLetterOrDigit(c) || ":_.-".indexOf(c) >= 0);
    }

    private static boolean startsName(int c) {
        return Characters.isAsciiLetter(c) || c == ':' || c == '_';
    }

    private static boolean isUnquotedAttributeCharacter(int c) {
        return Characters.isAsciiLetterOrDigit(c)
                || Characters.isSpace(c)
                || "=-_#/:.&?%~".indexOf(c) >= 0;
    }
}
