package io.quorate.sql.session.plancache;

import java.util.Arrays;

/// Where the values of a statement stand in its text. Each slot has one of the [Marks] as its kind. The slot of a parameter
/// holds its index, and that of VALUES its number of rows.
final class ValueSlots {
    static final int COUNT_MAX = 4096;

    private static final int START = 0;
    private static final int END = 1;
    private static final int KIND = 2;
    private static final int COLUMN = 3;
    private static final int FIELDS = 4;

    private int[] fields = new int[8 * FIELDS];
    int count;

    /// False if there is no room.
    boolean add(char kind, int start, int end) {
        if (count == COUNT_MAX) {
            return false;
        }
        int at = count * FIELDS;
        if (at == fields.length) {
            fields = Arrays.copyOf(fields, 2 * at);
        }
        fields[at + START] = start;
        fields[at + END] = end;
        fields[at + KIND] = kind;
        fields[at + COLUMN] = count++;
        return true;
    }

    boolean addCopy(ValueSlots source, int slot) {
        return add(source.kind(slot), source.start(slot), source.end(slot));
    }

    char kind(int slot) {
        return (char) fields[slot * FIELDS + KIND];
    }

    boolean isLiteral(int slot) {
        return kind(slot) != Marks.PARAMETER && kind(slot) != Marks.VALUES;
    }

    int start(int slot) {
        return fields[slot * FIELDS + START];
    }

    int end(int slot) {
        return fields[slot * FIELDS + END];
    }

    /// Of a slot that is no literal.
    int number(int slot) {
        return end(slot);
    }

    void setNumber(int slot, int number) {
        fields[slot * FIELDS + END] = number;
    }

    /// The slot at the same place in the first row of its list; itself outside lists.
    int column(int slot) {
        return fields[slot * FIELDS + COLUMN];
    }

    /// Declares the slots from `first` on to be rows of this width.
    void formRows(int first, int width) {
        for (int slot = first + width; slot < count; slot++) {
            fields[slot * FIELDS + COLUMN] = column(slot - width);
        }
    }

    /// Whether it only repeats the first row's slot, to fill its list.
    boolean isPadding(int slot) {
        return column(slot) != slot && start(column(slot)) == start(slot);
    }

    /// The first slot at or after an offset, where slots are in the order of the text.
    int firstFrom(int offset) {
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (start(middle) < offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
