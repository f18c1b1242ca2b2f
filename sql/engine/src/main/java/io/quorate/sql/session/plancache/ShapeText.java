package io.quorate.sql.session.plancache;

import io.quorate.sql.bind.scope.OpenLiterals;
import io.quorate.sql.type.SqlType;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// Writes the SQL from which the plan of a shape is made: lists have their padded lengths, and an open literal has the type of
/// its column.
final class ShapeText {
    private final StatementText text;
    private final TextKey shape;
    private final ValueSlots slots;
    private final @Nullable BitSet open;
    private final StringBuilder sql = new StringBuilder();
    private final OpenLiterals literals = OpenLiterals.none();
    private final int[] declared;
    private int nextSlot;
    private int parameters;

    /// @param open the slots whose literals are to be parameters of the plan; null for a summary, which has one row of each list
    ///     and no values
    ShapeText(StatementText text, @Nullable BitSet open) {
        this.text = text;
        this.open = open;
        shape = text.shape();
        slots = text.slots();
        if (text.hasListedParameters()) {
            // Numbers that the SQL does not use need some type.
            declared = new int[text.firstValue() + slots.count];
            Arrays.fill(declared, SqlType.INT4.oid());
        } else {
            declared = text.declared();
        }
        writeUntil(0, Marks.DECLARED);
    }

    String sql() {
        return sql.toString();
    }

    int[] declared() {
        return declared;
    }

    OpenLiterals literals() {
        return literals;
    }

    /// Returns the place behind the end mark.
    private int writeUntil(int from, char end) {
        int at = from;
        while (at < shape.length && shape.characters[at] != end) {
            char c = shape.characters[at++];
            switch (c) {
                case Marks.INT4,
                        Marks.INT8,
                        Marks.NUMERIC,
                        Marks.STRING,
                        Marks.BOOLEAN,
                        Marks.NULL ->
                        literal(c);
                case Marks.PARAMETER -> at = parameter(at);
                case Marks.ARRAY -> at = array(at);
                case Marks.IN_LIST, Marks.ROW_LIST, Marks.VALUES -> at = list(c, at);
                case Marks.CELL_END ->
                        sql.append(shape.characters[at] == Marks.LIST_END ? "" : ",");
                default -> sql.append(c);
            }
        }
        return at + 1;
    }

    private void literal(char mark) {
        if (open == null) {
            sql.append(Marks.isNumber(mark) ? " 0 " : " '' ");
            return;
        }
        int slot = nextSlot++;
        String own = text.textOf(slot);
        if (open.get(slot)) {
            literals.openValue(sql.length(), text.firstValue() + slot);
        }
        // The binder may still decide by the value, as in ORDER BY 1.
        boolean isTypical =
                slots.kind(slot) == mark && mark != Marks.BOOLEAN && !own.startsWith("-");
        sql.append(isTypical || !open.get(slot) ? own : exampleOf(mark));
    }

    private static String exampleOf(char mark) {
        return switch (mark) {
            case Marks.INT4 -> "0";
            case Marks.INT8 -> Long.toString(Long.MAX_VALUE);
            case Marks.NUMERIC -> "0.0";
            case Marks.BOOLEAN -> "'t'::pg_catalog.bool";
            default -> "''";
        };
    }

    private int parameter(int at) {
        int index = parameters++;
        if (open != null && text.hasListedParameters()) {
            index = text.firstValue() + nextSlot;
            declared[index] = shape.numberAt(at);
        }
        nextSlot++;
        sql.append('$').append(index + 1);
        return at + TextKey.NUMBER_LENGTH;
    }

    private int array(int at) {
        int slot = nextSlot++;
        int start = sql.length();
        sql.append("ARRAY[");
        int element = sql.length();
        sql.append(exampleOf(shape.characters[at]));
        int end = writeUntil(at + 1, Marks.ARRAY_END);
        sql.append(']');
        if (open != null && open.get(slot)) {
            literals.openArray(element, text.firstValue() + slot);
        } else if (open != null) {
            sql.replace(start, sql.length(), text.textOf(slot));
        }
        return end;
    }

    private int list(char mark, int at) {
        int rows = open == null ? 1 : shape.numberAt(at);
        if (mark == Marks.VALUES) {
            if (rows > 1) {
                literals.openRowCount(
                        sql.codePointCount(0, sql.length()) + 1, text.firstValue() + nextSlot);
            }
            nextSlot++;
        }
        sql.append(mark == Marks.VALUES ? "VALUES " : "IN (");
        int end = at;
        for (int row = 0; row < rows; row++) {
            sql.append(row == 0 ? "" : ",").append(mark == Marks.IN_LIST ? "" : "(");
            end = writeUntil(at + TextKey.NUMBER_LENGTH, Marks.LIST_END);
            sql.append(mark == Marks.IN_LIST ? "" : ")");
        }
        sql.append(mark == Marks.VALUES ? " " : ")");
        return end;
    }
}
