package io.quorate.sql.type.embedding;

/// The inner loops of distances. Each pairs all elements of `a` with as many of `b`, which begin at `bFrom` if that is given.
///
/// Distances are immutable functions, so every node must compute the same bits, with or without vector instructions. The order
/// of additions is therefore fixed, and no multiplication is fused with one. The terms form blocks of four rows and eight columns.
/// Each of the 32 positions is summed over all blocks. Then the four sums of each column are added in pairs, the columns from left to
/// right, and last the terms that fill no block.
public final class FloatKernels {
    static final int COLUMNS = 8;
    static final int BLOCK = 4 * COLUMNS;

    private static final boolean USES_SIMD = VectorApi.load() && SimdKernels.isSupported();

    private FloatKernels() {}

    /// What is summed over the pairs of elements.
    enum Term {
        PRODUCT,
        SQUARED_DIFFERENCE,
        ABSOLUTE_DIFFERENCE;

        float of(float a, float b) {
            if (this == PRODUCT) {
                return a * b;
            }
            return this == SQUARED_DIFFERENCE ? (a - b) * (a - b) : Math.abs(a - b);
        }
    }

    /// Returns the inner product.
    public static float dot(float[] a, float[] b) {
        return dot(a, b, 0);
    }

    public static float dot(float[] a, float[] b, int bFrom) {
        return sum(Term.PRODUCT, a, b, bFrom);
    }

    /// Returns the square of the Euclidean distance.
    public static float squaredDistance(float[] a, float[] b) {
        return squaredDistance(a, b, 0);
    }

    public static float squaredDistance(float[] a, float[] b, int bFrom) {
        return sum(Term.SQUARED_DIFFERENCE, a, b, bFrom);
    }

    /// Returns the sum of the absolute differences.
    public static float manhattanDistance(float[] a, float[] b) {
        return manhattanDistance(a, b, 0);
    }

    public static float manhattanDistance(float[] a, float[] b, int bFrom) {
        return sum(Term.ABSOLUTE_DIFFERENCE, a, b, bFrom);
    }

    private static float sum(Term term, float[] a, float[] b, int bFrom) {
        int blocksEnd = a.length - a.length % BLOCK;
        float sum = 0;
        if (blocksEnd > 0) {
            sum =
                    USES_SIMD
                            ? SimdKernels.sumBlocks(term, a, b, bFrom, blocksEnd)
                            : sumBlocks(term, a, b, bFrom, blocksEnd);
        }
        for (int i = blocksEnd; i < a.length; i++) {
            sum += term.of(a[i], b[bFrom + i]);
        }
        return sum;
    }

    /// Sums the first `count` terms, which are whole blocks, one column at a time.
    static float sumBlocks(Term term, float[] a, float[] b, int bFrom, int count) {
        float sum = 0;
        for (int column = 0; column < COLUMNS; column++) {
            float row0 = 0;
            float row1 = 0;
            float row2 = 0;
            float row3 = 0;
            for (int i = column; i < count; i += BLOCK) {
                row0 += term.of(a[i], b[bFrom + i]);
                row1 += term.of(a[i + COLUMNS], b[bFrom + i + COLUMNS]);
                row2 += term.of(a[i + 2 * COLUMNS], b[bFrom + i + 2 * COLUMNS]);
                row3 += term.of(a[i + 3 * COLUMNS], b[bFrom + i + 3 * COLUMNS]);
            }
            sum += (row0 + row1) + (row2 + row3);
        }
        return sum;
    }
}
