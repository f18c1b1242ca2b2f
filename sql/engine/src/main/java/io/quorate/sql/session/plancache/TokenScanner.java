package io.quorate.sql.session.plancache;

/// Copies tokens from a statement to the key of its shape, with [Marks] for values and without comments. The rules are the
/// common ones of [io.quorate.sql.parse.lex.Lexer]; a method returns false at anything else, such as `$$…$$` or `U&'…'`.
final class TokenScanner {
    private static final int INT8_DIGITS = 19;
    private static final boolean[] NAME_PARTS = nameParts();

    final TextKey key = new TextKey();
    final ValueSlots slots = new ValueSlots();
    String sql = "";
    int at;

    /// The highest parameter number so far.
    int parameters;

    /// Whether a parameter was met that is not the next by number, while parameters get marks.
    boolean isOutOfSequence;

    private int[] declared = {};
    private boolean marksParameters;

    private static boolean[] nameParts() {
        boolean[] parts = new boolean[128];
        for (char c = 0; c < parts.length; c++) {
            parts[c] = Character.isLetterOrDigit(c) || c == '_' || c == '$';
        }
        return parts;
    }

    /// @param withMarks whether parameters get marks, so that their numbers are no part of the shape
    void start(String text, int[] types, boolean withMarks) {
        sql = text;
        declared = types;
        marksParameters = withMarks;
        isOutOfSequence = false;
        at = 0;
        parameters = 0;
        slots.count = 0;
        key.clear();
    }

    /// NUL behind the end.
    char peek(int ahead) {
        return at + ahead < sql.length() ? sql.charAt(at + ahead) : 0;
    }

    /// Skips white space and comments, and returns the next character. Stops before a comment that does not end.
    char skipBlanks() {
        while (true) {
            char c = peek(0);
            if (c == ' ' || c == '\n' || c == '\t' || c == '\r' || c == '\f') {
                at++;
            } else if (c == '-' && peek(1) == '-') {
                while (at < sql.length() && peek(0) != '\n' && peek(0) != '\r') {
                    at++;
                }
            } else if (c != '/' || peek(1) != '*' || !skipComment()) {
                return c;
            }
        }
    }

    /// Skips blanks, and the character if it is next.
    boolean skip(char expected) {
        if (skipBlanks() != expected) {
            return false;
        }
        at++;
        return true;
    }

    /// As [#skipBlanks], and adds a space for them.
    char copyBlanks() {
        int start = at;
        char next = skipBlanks();
        if (at > start && key.last() != ' ') {
            key.add(' ');
        }
        return next;
    }

    private boolean skipComment() {
        int depth = 0;
        for (int i = at; i + 1 < sql.length(); i++) {
            char c = sql.charAt(i);
            if ((c == '/' || c == '*') && sql.charAt(i + 1) == (c == '/' ? '*' : '/')) {
                depth += c == '/' ? 1 : -1;
                i++;
                if (depth == 0) {
                    at = i + 1;
                    return true;
                }
            }
        }
        return false;
    }

    /// Whether the text from `start` to here is this lower-case word, and not part of a qualified name.
    boolean wasKeyword(int start, String word) {
        if (at - start != word.length() || key.length < word.length()) {
            return false;
        }
        for (int i = 0; i < word.length(); i++) {
            if ((sql.charAt(start + i) | 0x20) != word.charAt(i)) {
                return false;
            }
        }
        int before = key.length - word.length() - 1;
        before -= before >= 0 && key.characters[before] == ' ' ? 1 : 0;
        return before < 0 || key.characters[before] != '.';
    }

    /// Copies a name, a value, or one character of anything else.
    boolean copyToken() {
        char c = peek(0);
        if (c == '"') {
            return quotedName();
        } else if (c == '\'') {
            return string(at, false);
        } else if (c == '$') {
            return parameter();
        } else if (isDigit(c) || (c == '.' && isDigit(peek(1)))) {
            return number();
        } else if (isNamePart(c)) {
            return name();
        } else if (c < ' ' || (c == '.' && peek(1) == '.') || (c == '/' && peek(1) == '*')) {
            return false;
        }
        key.add(c);
        at++;
        return true;
    }

    private boolean name() {
        int start = at;
        int end = start + 1;
        while (end < sql.length() && isNamePart(sql.charAt(end))) {
            end++;
        }
        at = end;
        int letter = end - start == 1 ? sql.charAt(start) | 0x20 : 0;
        if (peek(0) == '\'') {
            return letter == 'e' && string(start, true);
        }
        key.add(sql, start, end);
        return letter != 'u' || peek(0) != '&';
    }

    /// A doubled quote goes on as another name would.
    private boolean quotedName() {
        for (int end = at + 1; end < sql.length(); end++) {
            char c = sql.charAt(end);
            if (c == '"') {
                key.add(sql, at, end + 1);
                at = end + 1;
                return true;
            } else if (c < ' ') {
                break;
            }
        }
        return false;
    }

    private boolean string(int start, boolean hasEscapes) {
        do {
            int quote = hasEscapes ? unescapedQuote() : sql.indexOf('\'', at + 1);
            if (quote < 0) {
                return false;
            }
            at = quote + 1;
        } while (peek(0) == '\'');
        int end = at;
        // A string behind a line break is part of this one.
        boolean continues = skipBlanks() == '\'';
        at = end;
        return !continues && key.last() != Marks.STRING && value(Marks.STRING, start, end);
    }

    private int unescapedQuote() {
        int i = at + 1;
        while (i < sql.length() && sql.charAt(i) != '\'') {
            i += sql.charAt(i) == '\\' ? 2 : 1;
        }
        return i < sql.length() ? i : -1;
    }

    private boolean number() {
        int start = at;
        long value = skipDigits();
        int integerEnd = at;
        if (peek(0) == '.') {
            at++;
            skipDigits();
        }
        if ((peek(0) | 0x20) == 'e') {
            at += peek(1) == '+' || peek(1) == '-' ? 2 : 1;
            if (!isDigit(peek(0))) {
                return false;
            }
            skipDigits();
        }
        if (isNamePart(peek(0)) || peek(0) == '.') {
            return false;
        } else if (at > integerEnd) {
            return value(Marks.NUMERIC, start, at);
        } else if (at - start > INT8_DIGITS || value < 0 || value == Integer.MAX_VALUE + 1L) {
            // Its type may depend on a sign or on leading zeros, so it stays in the shape.
            key.add(sql, start, at);
            return true;
        }
        return value(value <= Integer.MAX_VALUE ? Marks.INT4 : Marks.INT8, start, at);
    }

    private boolean parameter() {
        int start = at++;
        long number = skipDigits();
        if (number < 1
                || number > ValueSlots.COUNT_MAX
                || at - start > INT8_DIGITS
                || isNamePart(peek(0))) {
            return false;
        }
        if (!marksParameters) {
            parameters = Math.max(parameters, (int) number);
            key.add(sql, start, at);
            return true;
        }
        isOutOfSequence |= number != parameters + 1;
        if (isOutOfSequence || !value(Marks.PARAMETER, start, parameters)) {
            return false;
        }
        key.addNumber(parameters < declared.length ? declared[parameters] : 0);
        parameters++;
        return true;
    }

    /// Returns the number that they make, modulo 2⁶⁴.
    private long skipDigits() {
        long value = 0;
        for (char c = peek(0); isDigit(c); c = peek(0)) {
            value = 10 * value + (c - '0');
            at++;
        }
        return value;
    }

    /// Adds a mark and its slot.
    boolean value(char mark, int start, int end) {
        key.add(mark);
        return slots.add(mark, start, end);
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    static boolean isNamePart(char c) {
        return c >= NAME_PARTS.length || NAME_PARTS[c];
    }
}
