package io.quorate.sql.session.plancache;

import io.quorate.sql.bind.scope.OpenLiterals.Hole;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.sql.type.numeric.Numeric;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Takes a text apart into its literals and the rest, in one pass and without making anything: a
/// statement that is known costs no more. The rest has a mark in the place of each literal, which also
/// says what kind it is: a number that fits in four bytes, in eight, any other number, a string.
///
/// The rules are those of [io.quorate.sql.parse.lex.Lexer], of which this pass knows the common ones. A
/// text with anything else, such as comments, `E'…'`, `$$…$$` or parameters, is refused, and costs what
/// it always did. For one thread.
public final class StatementText {
    /// Longer texts are seldom sent twice.
    static final int LENGTH_MAX = 4096;

    private static final int LITERALS_MAX = 256;
    private static final char INT4 = 1;
    private static final char INT8 = 2;
    private static final char NUMERIC = 3;
    private static final char STRING = 4;

    /// Marks and other characters below this one stand in no text that is taken.
    private static final char FIRST_TAKEN = '\t';

    // 0 is what goes into the key as it is.
    private static final byte NAME = 1;
    private static final byte DIGIT = 2;
    private static final byte SPECIAL = 3;
    private static final byte[] CLASSES = classes();
    private static final boolean[] PARTS = parts();

    /// Numbers of so many digits fit in eight bytes whatever the digits.
    private static final int INT8_DIGITS = 18;

    private static final long INT4_MAX = Integer.MAX_VALUE;

    // These grow to what the session's texts ask for.
    private char[] source = new char[256];
    private final TextKey rest = new TextKey(256);
    private final TextKey closed = new TextKey(32);
    private int[] starts = new int[8];
    private int[] ends = new int[8];
    private int count;
    private int at;
    private int length;
    private int keptUpTo;

    private static byte[] classes() {
        byte[] classes = new byte[128];
        Arrays.fill(classes, 'a', 'z' + 1, NAME);
        Arrays.fill(classes, 'A', 'Z' + 1, NAME);
        Arrays.fill(classes, '0', '9' + 1, DIGIT);
        classes['_'] = NAME;
        for (char special : "'\"$-/.".toCharArray()) {
            classes[special] = SPECIAL;
        }
        Arrays.fill(classes, 0, FIRST_TAKEN, SPECIAL);
        return classes;
    }

    private static boolean[] parts() {
        boolean[] parts = new boolean[128];
        for (int c = 0; c < 128; c++) {
            parts[c] = CLASSES[c] == NAME || CLASSES[c] == DIGIT || c == '$';
        }
        return parts;
    }

    /// Whether the text could be taken; what the other methods say is about the last one that was.
    public boolean take(String sql) {
        length = sql.length();
        if (length > LENGTH_MAX) {
            return false;
        }
        if (length > source.length) {
            int size = Math.min(LENGTH_MAX, 2 * length);
            source = new char[size];
            rest.characters = new char[size];
        }
        sql.getChars(0, length, source, 0);
        at = 0;
        count = 0;
        rest.clear();
        keptUpTo = 0;
        boolean taken = true;
        while (taken && at < length) {
            char c = source[at];
            switch (classOf(c)) {
                case NAME -> taken = name();
                case DIGIT -> taken = number();
                case SPECIAL -> taken = special(c);
                default -> at++;
            }
        }
        keepUpTo(length);
        rest.close();
        return taken;
    }

    private static byte classOf(char c) {
        return c < 128 ? CLASSES[c] : NAME;
    }

    /// What lies between the last literal and `end` belongs to the rest.
    private void keepUpTo(int end) {
        int more = end - keptUpTo;
        System.arraycopy(source, keptUpTo, rest.characters, rest.length, more);
        rest.length += more;
        keptUpTo = end;
    }

    private char peek(int ahead) {
        return at + ahead < length ? source[at + ahead] : ' ';
    }

    private boolean name() {
        int start = at;
        int end = start + 1;
        while (end < length && isNamePart(source[end])) {
            end++;
        }
        at = end;
        // E'…', U&'…' and the like.
        boolean isPrefix = at - start == 1 && (source[start] | 0x20) == 'u' && peek(0) == '&';
        return peek(0) != '\'' && !isPrefix;
    }

    private static boolean isNamePart(char c) {
        return c >= 128 || PARTS[c];
    }

    private boolean special(char c) {
        switch (c) {
            case '\'':
                return string();
            case '"':
                return quotedName();
            case '.':
                if (classOf(peek(1)) == DIGIT) {
                    return number();
                }
                if (peek(1) == '.') {
                    return false;
                }
                break;
            case '-':
                if (peek(1) == '-') {
                    return false;
                }
                break;
            case '/':
                if (peek(1) == '*') {
                    return false;
                }
                break;
            default:
                return false;
        }
        at++;
        return true;
    }

    private boolean quotedName() {
        do {
            at++;
        } while (at < length && source[at] != '"' && source[at] >= FIRST_TAKEN);
        if (at == length || source[at] != '"') {
            return false;
        }
        at++;
        // A doubled quote goes on as another name would: the marks stand apart all the same.
        return true;
    }

    private boolean number() {
        int start = at;
        long value = skipDigits();
        boolean isInteger = true;
        if (peek(0) == '.') {
            if (peek(1) == '.') {
                return false;
            }
            isInteger = false;
            at++;
            skipDigits();
        }
        if ((peek(0) | 0x20) == 'e') {
            int sign = peek(1) == '+' || peek(1) == '-' ? 1 : 0;
            isInteger = false;
            at += 1 + sign;
            if (classOf(peek(0)) != DIGIT) {
                return false;
            }
            skipDigits();
        }
        if (isNamePart(peek(0))) {
            return false;
        }
        if (!isInteger) {
            return literal(NUMERIC, start, at);
        }
        if (at - start > INT8_DIGITS || value == INT4_MAX + 1) {
            // Its type depends on the sign before it: it stays in the rest.
            return true;
        }
        return literal(value <= INT4_MAX ? INT4 : INT8, start, at);
    }

    /// The number that they make, where it fits in eight bytes.
    private long skipDigits() {
        long value = 0;
        while (at < length && classOf(source[at]) == DIGIT) {
            value = 10 * value + (source[at++] - '0');
        }
        return value;
    }

    private boolean string() {
        int start = at++;
        while (at < length && (source[at] != '\'' || peek(1) == '\'')) {
            at += source[at] == '\'' ? 2 : 1;
        }
        if (at >= length) {
            return false;
        }
        at++;
        int end = at;
        // A string behind a line break is part of this one.
        int next = at;
        while (next < length && source[next] <= ' ') {
            next++;
        }
        return (next == at || next == length || source[next] != '\'')
                && literal(STRING, start, end);
    }

    private boolean literal(char mark, int start, int end) {
        if (count == LITERALS_MAX) {
            return false;
        }
        if (count == starts.length) {
            starts = Arrays.copyOf(starts, 2 * count);
            ends = Arrays.copyOf(ends, 2 * count);
        }
        starts[count] = start;
        ends[count++] = end;
        keepUpTo(start);
        rest.characters[rest.length++] = mark;
        keptUpTo = end;
        return true;
    }

    /// How many literals there are.
    public int literals() {
        return count;
    }

    /// Where they begin, in order.
    public int[] literalStarts() {
        return Arrays.copyOf(starts, count);
    }

    /// Good until the next text is taken.
    TextKey rest() {
        return rest;
    }

    /// The texts of those literals that a plan has no hole for. Good until it is asked for again.
    TextKey closedTexts(@Nullable Hole[] holes) {
        closed.clear();
        for (int i = 0; i < count; i++) {
            if (holes[i] == null) {
                closed.add(source, starts[i], ends[i]);
            }
        }
        closed.close();
        return closed;
    }

    /// The values of the literals, null for those without a hole. Throws what a type refuses one with.
    @Nullable Object[] values(@Nullable Hole[] holes, Supplier<SessionFormat> format) {
        @Nullable Object[] values = new Object[count];
        for (int i = 0; i < count; i++) {
            Hole hole = holes[i];
            if (hole != null) {
                values[i] = value(i, hole, format);
            }
        }
        return values;
    }

    private @Nullable Object value(int index, Hole hole, Supplier<SessionFormat> format) {
        int start = starts[index];
        int end = ends[index];
        if (source[start] == '\'') {
            String text = new String(source, start + 1, end - start - 2);
            return hole.read(text.indexOf('\'') < 0 ? text : text.replace("''", "'"), format.get());
        }
        if (!hole.type().sameTypeAs(SqlType.NUMERIC)) {
            long value = 0;
            for (int i = start; i < end; i++) {
                value = 10 * value + (source[i] - '0');
            }
            return hole.negative() ? -value : value;
        }
        String digits = new String(source, start, end - start);
        Numeric value =
                (Numeric)
                        TypeText.decode(
                                SqlType.NUMERIC,
                                hole.negative() ? "-" + digits : digits,
                                SessionFormat.DEFAULT);
        return value;
    }
}
