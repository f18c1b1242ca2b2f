package io.quorate.sql.type.embedding;

import io.quorate.sql.type.BitString;

/// The distance operators. The last two take [BitString]s, and the others [DenseVector]s.
public enum Distance {
    L2("<->"),
    NEGATIVE_INNER_PRODUCT("<#>"),

    /// NaN if either vector is zero.
    COSINE("<=>"),
    L1("<+>"),
    HAMMING("<~>"),
    JACCARD("<%>");

    private final String operator;

    Distance(String operator) {
        this.operator = operator;
    }

    public String operator() {
        return operator;
    }

    /// Returns the operator's result. Throws 22000 if the operands differ in length.
    public double between(Object left, Object right) {
        requireSameLength(left, right);
        return switch (this) {
            case L2 -> Math.sqrt(FloatKernels.squaredDistance(floats(left), floats(right)));
            case NEGATIVE_INNER_PRODUCT -> -FloatKernels.dot(floats(left), floats(right));
            case COSINE -> cosine(floats(left), floats(right));
            case L1 -> FloatKernels.manhattanDistance(floats(left), floats(right));
            case HAMMING -> ((BitString) left).countDiffering((BitString) right);
            case JACCARD -> jaccard((BitString) left, (BitString) right);
        };
    }

    private static void requireSameLength(Object left, Object right) {
        if (left instanceof BitString a && right instanceof BitString b) {
            if (a.length() != b.length()) {
                throw DenseVector.invalid(
                        "different bit lengths " + a.length() + " and " + b.length());
            }
        } else {
            ((DenseVector) left).requireSameDimensions((DenseVector) right);
        }
    }

    private static float[] floats(Object vector) {
        return ((DenseVector) vector).elements();
    }

    private static double cosine(float[] a, float[] b) {
        double lengths = Math.sqrt((double) FloatKernels.dot(a, a) * FloatKernels.dot(b, b));
        return 1 - Math.clamp(FloatKernels.dot(a, b) / lengths, -1.0, 1.0);
    }

    private static double jaccard(BitString a, BitString b) {
        int differing = a.countDiffering(b);
        int shared = (a.count() + b.count() - differing) / 2;
        return shared == 0 ? 1 : 1 - (double) shared / (shared + differing);
    }
}
