package io.quorate.sql.plpgsql;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.nested.BodyType;
import io.quorate.sql.plpgsql.syntax.Command;
import io.quorate.sql.plpgsql.syntax.Names;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.TypeText;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The elements or slices that FOREACH visits.
final class ArrayParts {
    private final SqlArray array;
    private final SqlType partType;
    private final DeclaredType declared;
    private final int[] lengths;
    private final int[] lowerBounds;
    private int next;

    ArrayParts(Activation activation, Command.ForEach loop) {
        List<Names.Found> targets = loop.targets();
        Object value = activation.evaluate(loop.array());
        SqlType type = activation.lastType().type();
        if (value == null) {
            throw new QuorateException(
                    ErrorCode.NULL_VALUE_NOT_ALLOWED, "FOREACH expression must not be null");
        }
        if (!(value instanceof SqlArray given)) {
            throw mismatch("FOREACH expression must yield an array, not type " + type.format());
        }
        array = given;
        declared = activation.lastType().hidesLocales() ? DeclaredType.OPAQUE : DeclaredType.PLAIN;
        int slice = loop.slice();
        if (slice > array.dimensions()) {
            throw new QuorateException(
                    ErrorCode.ARRAY_SUBSCRIPT_ERROR,
                    "slice dimension ("
                            + slice
                            + ") is out of the valid range 0.."
                            + array.dimensions());
        }
        boolean takesArray =
                targets.size() == 1 && activation.typeOf(targets.getFirst()).type().isArray();
        if (takesArray != (slice > 0)) {
            throw mismatch(
                    takesArray
                            ? "FOREACH loop variable must not be of an array type"
                            : "FOREACH ... SLICE loop variable must be of an array type");
        }
        partType = slice > 0 ? type : TypeText.elementOf(type);
        int skipped = given.dimensions() - slice;
        lengths = IntStream.range(skipped, given.dimensions()).map(given::length).toArray();
        lowerBounds = IntStream.range(skipped, given.dimensions()).map(given::lowerBound).toArray();
    }

    private static QuorateException mismatch(String message) {
        return new QuorateException(ErrorCode.DATATYPE_MISMATCH, message);
    }

    List<OutputColumn> columns() {
        return List.of(OutputColumn.computed("", partType).withDeclared(declared));
    }

    /// A row with the next part; null after the last.
    @Nullable Object @Nullable [] next() {
        return next >= array.size()
                ? null
                : new @Nullable Object[] {lengths.length == 0 ? array.get(next++) : nextSlice()};
    }

    static void assign(
            Activation activation,
            List<Names.Found> targets,
            @Nullable Object part,
            BodyType partType) {
        if (targets.size() == 1) {
            activation.assign(targets.getFirst(), part, partType);
        } else if (part instanceof List<?> record) {
            activation.assignRow(targets, Conversion.fieldsOf(record), Conversion.valuesOf(record));
        } else if (part == null) {
            activation.assignRow(targets, List.of(), null);
        } else {
            throw mismatch("cannot assign non-composite value to a row variable");
        }
    }

    private SqlArray nextSlice() {
        @Nullable Object[] elements = new Object[Arrays.stream(lengths).reduce(1, (a, b) -> a * b)];
        for (int i = 0; i < elements.length; i++) {
            elements[i] = array.get(next++);
        }
        return new SqlArray(array.elementType(), lengths, lowerBounds, elements);
    }
}
