package io.quorate.sql.type.embedding;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.BitString;
import java.util.Arrays;
import java.util.function.DoubleBinaryOperator;

/// Computes vectors from vectors. A result has the type of its operands.
public final class VectorMath {
    private VectorMath() {}

    public static DenseVector add(DenseVector left, DenseVector right) {
        return combine(left, right, (a, b) -> a + b);
    }

    public static DenseVector subtract(DenseVector left, DenseVector right) {
        return combine(left, right, (a, b) -> a - b);
    }

    public static DenseVector multiply(DenseVector left, DenseVector right) {
        return combine(
                left,
                right,
                (a, b) -> {
                    double product = a * b;
                    if (product != 0 && DenseVector.round(left.type(), (float) product) == 0) {
                        throw outOfRange("underflow");
                    }
                    return product;
                });
    }

    public static DenseVector concat(DenseVector left, DenseVector right) {
        float[] elements = Arrays.copyOf(left.elements(), left.dimensions() + right.dimensions());
        System.arraycopy(right.elements(), 0, elements, left.dimensions(), right.dimensions());
        return DenseVector.of(left.type(), elements);
    }

    /// Returns those of `count` positions from `start` that the vector has. Its first position is 1.
    public static DenseVector subvector(DenseVector vector, long start, long count) {
        long from = Math.max(start - 1, 0);
        long to = Math.min(start - 1 + count, vector.dimensions());
        DenseVector.checkDimensions(vector.type(), to - from);
        return new DenseVector(
                vector.type(), Arrays.copyOfRange(vector.elements(), (int) from, (int) to));
    }

    /// Scales a vector to length 1. The zero vector stays zero.
    public static DenseVector normalize(DenseVector vector) {
        double norm = vector.norm();
        float[] elements = new float[vector.dimensions()];
        for (int i = 0; i < elements.length; i++) {
            elements[i] = norm == 0 ? 0 : (float) (vector.elements()[i] / norm);
        }
        return DenseVector.of(vector.type(), elements);
    }

    /// Returns a bit for each element, which is set if that is positive.
    public static BitString quantize(DenseVector vector) {
        byte[] bytes = new byte[BitString.bytesOf(vector.dimensions())];
        for (int i = 0; i < vector.dimensions(); i++) {
            if (vector.elements()[i] > 0) {
                bytes[i / Byte.SIZE] |= (byte) (0x80 >> (i % Byte.SIZE));
            }
        }
        return BitString.of(vector.dimensions(), bytes);
    }

    private static DenseVector combine(
            DenseVector left, DenseVector right, DoubleBinaryOperator operator) {
        left.requireSameDimensions(right);
        float[] elements = new float[left.dimensions()];
        for (int i = 0; i < elements.length; i++) {
            double result = operator.applyAsDouble(left.elements()[i], right.elements()[i]);
            elements[i] = DenseVector.round(left.type(), (float) result);
            if (Float.isInfinite(elements[i])) {
                throw outOfRange("overflow");
            }
        }
        return new DenseVector(left.type(), elements);
    }

    private static QuorateException outOfRange(String how) {
        return new QuorateException(
                ErrorCode.NUMERIC_VALUE_OUT_OF_RANGE, "value out of range: " + how);
    }
}
