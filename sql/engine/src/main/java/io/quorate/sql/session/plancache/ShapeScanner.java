package io.quorate.sql.session.plancache;

import io.quorate.sql.type.SqlType;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;

/// Finds the shape of a statement in one pass. An IN list, a VALUES list or an array whose rows are alike is folded into one
/// row. A list is then padded to a power of two with copies of its first row: duplicates do not change IN, and VALUES gets a
/// slot with its real length. An array is one value.
final class ShapeScanner {
    private static final int PADDED_LENGTH_MIN = 4;

    /// Drivers cast to these. None is a domain, so a NULL may take the cast of the other cells in its column.
    private static final Set<String> PLAIN_CASTS =
            Set.of(
                    "bigint",
                    "bool",
                    "boolean",
                    "bytea",
                    "date",
                    "float",
                    "float8",
                    "inet",
                    "int",
                    "int4",
                    "int8",
                    "integer",
                    "interval",
                    "json",
                    "jsonb",
                    "numeric",
                    "smallint",
                    "text",
                    "time",
                    "timestamp",
                    "timestamptz",
                    "timetz",
                    "uuid",
                    "varchar");

    private final TokenScanner tokens;
    private final TextKey key;
    private final ValueSlots slots;

    /// Those of all arrays.
    final ValueSlots elements = new ValueSlots();

    ShapeScanner(TokenScanner tokens) {
        this.tokens = tokens;
        key = tokens.key;
        slots = tokens.slots;
    }

    /// False if the statement has no shape.
    boolean scan() {
        elements.count = 0;
        for (tokens.skipBlanks(); tokens.at < tokens.sql.length(); tokens.copyBlanks()) {
            int start = tokens.at;
            if (!tokens.copyToken() || key.hasOverflowed()) {
                return false;
            }
            switch (tokens.sql.charAt(start)) {
                case 'i', 'I' -> tryFold(start, "in", Marks.IN_LIST);
                case 'v', 'V' -> tryFold(start, "values", Marks.VALUES);
                case 'a', 'A' -> tryFold(start, "array", Marks.ARRAY);
                // With grouping sets, results depend on whether two literals are equal.
                case 'r', 'R', 'c', 'C', 'g', 'G' -> {
                    if (tokens.wasKeyword(start, "rollup")
                            || tokens.wasKeyword(start, "cube")
                            || tokens.wasKeyword(start, "grouping")) {
                        return false;
                    }
                }
                default -> {}
            }
        }
        key.trim();
        return true;
    }

    /// If the last token is the keyword, replaces it and its list with their folded form, where there is one.
    private void tryFold(int start, String keyword, char mark) {
        if (!tokens.wasKeyword(start, keyword)) {
            return;
        }
        int end = tokens.at;
        int length = key.length - keyword.length();
        int slotCount = slots.count;
        int elementCount = elements.count;
        int parameters = tokens.parameters;
        key.length = length;
        boolean isFolded =
                switch (mark) {
                    case Marks.ARRAY -> array(start);
                    case Marks.VALUES -> list(mark, start);
                    default ->
                            tokens.skip('(')
                                    && list(
                                            tokens.skipBlanks() == '(' ? Marks.ROW_LIST : mark,
                                            start)
                                    && tokens.skip(')');
                };
        if (!isFolded) {
            tokens.at = end;
            tokens.parameters = parameters;
            slots.count = slotCount;
            elements.count = elementCount;
            key.length = length;
            key.add(tokens.sql, start, end);
        }
    }

    private boolean array(int start) {
        int first = slots.count;
        key.add(Marks.ARRAY);
        int element = key.length;
        if (!tokens.skip('[')
                || rows(Marks.ARRAY) == 0
                || !tokens.skip(']')
                || key.characters[element] > Marks.BOOLEAN) {
            return false;
        }
        key.characters[key.length - 1] = Marks.ARRAY_END;
        for (int slot = first; slot < slots.count; slot++) {
            if (!elements.addCopy(slots, slot)) {
                return false;
            }
        }
        slots.count = first;
        return slots.add(Marks.ARRAY, start, tokens.at);
    }

    private boolean list(char mark, int start) {
        if (mark == Marks.VALUES && !slots.add(mark, start, 0)) {
            return false;
        }
        key.add(mark);
        int lengthAt = key.length;
        key.addNumber(0);
        int first = slots.count;
        int rows = rows(mark);
        if (rows == 0 || slots.count == first) {
            return false;
        }
        int width = (slots.count - first) / rows;
        int padded =
                rows == 1 ? 1 : Math.max(PADDED_LENGTH_MIN, 2 * Integer.highestOneBit(rows - 1));
        for (int i = rows * width; i < padded * width; i++) {
            if (!slots.addCopy(slots, first + i % width)) {
                return false;
            }
        }
        slots.formRows(first, width);
        if (mark == Marks.VALUES) {
            slots.setNumber(first - 1, rows);
        }
        key.setNumber(lengthAt, padded);
        key.add(Marks.LIST_END);
        return true;
    }

    /// Leaves one row in the key that fits all. Returns their number, or 0 if they are not alike.
    private int rows(char list) {
        boolean hasBrackets = list == Marks.VALUES || list == Marks.ROW_LIST;
        int template = key.length;
        int rows = 0;
        do {
            if (hasBrackets && !tokens.skip('(')) {
                return 0;
            }
            int column = template;
            do {
                int cell = key.length;
                if (!cell(list)
                        || key.hasOverflowed()
                        || (list != Marks.VALUES && castAt(cell) < 0)) {
                    return 0;
                }
                if (rows > 0 && (column == cell || !merge(column, cell))) {
                    return 0;
                }
                column = endOf(column);
            } while (hasBrackets && tokens.skip(','));
            if (column != key.length || (hasBrackets && !tokens.skip(')'))) {
                return 0;
            }
            rows++;
        } while (tokens.skip(','));
        return rows;
    }

    /// Copies one expression. Only that of VALUES may have brackets, and none may have a query.
    private boolean cell(char list) {
        char next = tokens.skipBlanks();
        int start = tokens.at;
        int cell = key.length;
        int end = start;
        int depth = 0;
        char word = 0;
        for (;
                depth > 0 || (next != ',' && next != ')' && next != ']');
                next = tokens.copyBlanks()) {
            depth += next == '(' || next == '[' ? 1 : next == ')' || next == ']' ? -1 : 0;
            int token = tokens.at;
            if ((depth > 0 && list != Marks.VALUES)
                    || !tokens.copyToken()
                    || tokens.wasKeyword(token, "select")
                    || tokens.wasKeyword(token, "values")) {
                return false;
            }
            word = token == start ? markOfWord(token) : 0;
            if (list == Marks.VALUES) {
                tryFold(token, "array", Marks.ARRAY);
            }
            end = tokens.at;
        }
        key.trim();
        // The sign of a lone number belongs to its value.
        if (key.length == cell + 2 && key.characters[cell] == '-' && Marks.isNumber(key.last())) {
            word = key.last();
            slots.count--;
        }
        if (word != 0) {
            key.length = cell;
            if (!tokens.value(word, start, end)) {
                return false;
            }
        }
        key.add(Marks.CELL_END);
        return end > start;
    }

    /// 0 unless the last token is NULL, TRUE or FALSE.
    private char markOfWord(int start) {
        if (tokens.wasKeyword(start, "null")) {
            return Marks.NULL;
        }
        return tokens.wasKeyword(start, "true") || tokens.wasKeyword(start, "false")
                ? Marks.BOOLEAN
                : 0;
    }

    /// Removes the last cell from the key, and generalizes that of its column to fit it. False if none fits both.
    private boolean merge(int column, int cell) {
        int end = endOf(column);
        if (Arrays.equals(key.characters, column, end, key.characters, cell, key.length)
                || covers(column, cell)) {
            key.length = cell;
            return true;
        }
        if (covers(cell, column)) {
            key.replaceWithTail(column, end, cell);
            return true;
        }
        return false;
    }

    /// Whether the values of the cell at `narrow` keep their meaning in the form of the one at `wide`.
    private boolean covers(int wide, int narrow) {
        char[] text = key.characters;
        if (text[narrow] == Marks.NULL) {
            return takesNull(wide);
        }
        if (text[wide] == Marks.PARAMETER && text[narrow] == Marks.PARAMETER) {
            int rank = integerRank(key.numberAt(narrow + 1));
            return isBare(wide)
                    && isBare(narrow)
                    && rank > 0
                    && rank < integerRank(key.numberAt(wide + 1));
        }
        return Marks.isNumber(text[wide])
                && text[narrow] < text[wide]
                && isBare(wide)
                && isBare(narrow);
    }

    private boolean takesNull(int cell) {
        char[] text = key.characters;
        int last = endOf(cell) - 1;
        if (text[cell] == Marks.ARRAY) {
            return last == cell + 3;
        }
        int cast = castAt(cell);
        return cast >= 0
                && text[cell] != Marks.PARAMETER
                && (cast == last
                        || PLAIN_CASTS.contains(
                                new String(text, cast + 2, last - cast - 2)
                                        .toLowerCase(Locale.ROOT)));
    }

    /// Some drivers declare each integer with the narrowest type that holds it. 0 for other types.
    private static int integerRank(int oid) {
        return oid == SqlType.INT2.oid()
                ? 1
                : oid == SqlType.INT4.oid() ? 2 : oid == SqlType.INT8.oid() ? 3 : 0;
    }

    private boolean isBare(int cell) {
        return castAt(cell) == endOf(cell) - 1;
    }

    /// The place behind the value of a cell that is one value with an optional `::name`; -1 for other cells.
    private int castAt(int cell) {
        char[] text = key.characters;
        if (text[cell] > Marks.PARAMETER) {
            return -1;
        }
        int cast = cell + 1 + (text[cell] == Marks.PARAMETER ? TextKey.NUMBER_LENGTH : 0);
        for (int i = cast; text[i] != Marks.CELL_END || i == cast + 1; i++) {
            if (i < cast + 2
                    ? text[i] != ':'
                    : !TokenScanner.isNamePart(text[i]) && text[i] != '"' && text[i] != '.') {
                return -1;
            }
        }
        return cast;
    }

    private int endOf(int cell) {
        int end = cell;
        while (key.characters[end] != Marks.CELL_END) {
            end++;
        }
        return end + 1;
    }
}
