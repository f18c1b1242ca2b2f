package io.quorate.sql.type.embedding;

import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeErrors;
import io.quorate.sql.type.numeric.FloatText;
import io.quorate.sql.type.numeric.NumberText;
import java.util.Arrays;
import java.util.StringJoiner;

/// Reads and writes the text of a vector, such as `[1,0.5,-2e-07]`.
final class VectorText {
    private static final int INITIAL_CAPACITY = 128;

    private VectorText() {}

    /// Writes the shortest digits that identify each float, whatever `extra_float_digits` is.
    static String format(DenseVector vector) {
        StringJoiner text = new StringJoiner(",", "[", "]");
        for (float element : vector.elements()) {
            text.add(FloatText.format(element, 1));
        }
        return text.toString();
    }

    static DenseVector parse(SqlType type, String text) {
        String literal = NumberText.stripBlanks(text);
        if (!literal.startsWith("[")) {
            throw TypeErrors.invalidSyntax(type, text)
                    .withDetail("Vector contents must start with \"[\".");
        }
        int close = literal.indexOf(']');
        if (close < 0) {
            throw TypeErrors.invalidSyntax(type, text);
        }
        float[] elements =
                elements(type, NumberText.stripBlanks(literal.substring(1, close)), text);
        DenseVector.checkDimensions(type, elements.length);
        if (close < literal.length() - 1) {
            throw TypeErrors.invalidSyntax(type, text)
                    .withDetail("Junk after closing right brace.");
        }
        return new DenseVector(type, elements);
    }

    /// @param list the part of `text` between the brackets
    private static float[] elements(SqlType type, String list, String text) {
        float[] elements = new float[INITIAL_CAPACITY];
        int count = 0;
        for (int start = 0; !list.isEmpty() && start <= list.length(); count++) {
            DenseVector.checkDimensions(type, count + 1L);
            if (count == elements.length) {
                elements = Arrays.copyOf(elements, 2 * count);
            }
            int comma = list.indexOf(',', start);
            int end = comma < 0 ? list.length() : comma;
            elements[count] =
                    element(type, NumberText.stripBlanks(list.substring(start, end)), text);
            start = end + 1;
        }
        return Arrays.copyOf(elements, count);
    }

    /// Reads one number. Unlike for `real`, one that is too small becomes zero.
    private static float element(SqlType type, String number, String text) {
        if (!NumberText.isDecimal(number)) {
            Double special = NumberText.specialFloatOf(number);
            if (special != null) {
                DenseVector.checkFinite(type, special.floatValue());
            }
            throw TypeErrors.invalidSyntax(type, text);
        }
        float element = DenseVector.round(type, Float.parseFloat(number));
        if (Float.isInfinite(element)) {
            throw DenseVector.outOfRange(type, number);
        }
        return element;
    }
}
