package io.quorate.sql.session.plancache;

/// The control characters that stand for values and lists in the text of a shape. A statement with such a character outside
/// its strings and comments has no shape.
final class Marks {
    // Numbers, from the narrowest type to the widest.
    static final char INT4 = 1;
    static final char INT8 = 2;
    static final char NUMERIC = 3;

    static final char STRING = 4;

    // Only as a whole cell of a list.
    static final char BOOLEAN = 5;
    static final char NULL = 6;

    /// Followed by the declared type's OID, as a [number][TextKey#addNumber].
    static final char PARAMETER = 7;

    /// `ARRAY[…]` of literals. One element and [#ARRAY_END] follow.
    static final char ARRAY = 8;

    static final char ARRAY_END = 9;

    // A list has its padded length as a number, the cells of one row, and LIST_END.
    static final char IN_LIST = 10;
    static final char ROW_LIST = 11;
    static final char VALUES = 12;
    static final char CELL_END = 13;
    static final char LIST_END = 14;

    /// Ends a text whose parameters have no marks. The OIDs of their types follow.
    static final char DECLARED = 15;

    private Marks() {}

    static boolean isNumber(char mark) {
        return mark >= INT4 && mark <= NUMERIC;
    }
}
