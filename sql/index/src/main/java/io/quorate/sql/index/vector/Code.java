package io.quorate.sql.index.vector;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.type.embedding.FloatKernels;
import java.util.Arrays;

/// A rotated vector, quantized to four bits a coordinate. A level `l` stands for `scale * (2l -
/// 15)`. The levels are stored as bit planes, so that an inner product is a sum of bit counts. As
/// in RaBitQ, the scale makes that estimate unbiased.
///
/// @param norm the exact length of the vector
/// @param planes four words for each 64 coordinates, the most significant plane first
@SuppressWarnings("ArrayRecordComponent") // Codes are not compared.
record Code(float norm, float scale, long[] planes) {
    private static final int PLANES = 4;
    private static final int LEVEL_MAX = 15;
    private static final int LEVELS_PER_WORD = Long.SIZE / PLANES;

    /// The most significant bit of each level in a word.
    private static final long HIGH_BITS = 0x8888_8888_8888_8888L;

    /// The distance between levels that gives normal variables the least error, in standard deviations.
    private static final float STEP = 0.335f;

    /// The mean absolute value of a standard normal variable.
    private static final float MEAN_ABSOLUTE = 0.798f;

    /// Three standard errors of a cosine that is estimated from signs, times the root of the width.
    private static final float SIGN_ERROR = 2.3f;

    static int words(int width) {
        return width / Long.SIZE * PLANES;
    }

    static Code ofResidual(float[] point, float[] centroid) {
        float[] residual = new float[point.length];
        for (int i = 0; i < residual.length; i++) {
            residual[i] = point[i] - centroid[i];
        }
        return of(residual);
    }

    static Code of(float[] vector) {
        long[] planes = new long[words(vector.length)];
        float squared = FloatKernels.dot(vector, vector);
        if (squared == 0) {
            return new Code(0, 0, planes);
        }
        float norm = (float) Math.sqrt(squared);
        float levelsPerUnit = (float) Math.sqrt(vector.length) / (STEP * norm);
        float product = 0;
        for (int i = 0; i < vector.length; i += LEVELS_PER_WORD) {
            long levels = 0;
            for (int at = i; at < i + LEVELS_PER_WORD; at++) {
                int level =
                        Math.max(0, Math.min(LEVEL_MAX, (int) (vector[at] * levelsPerUnit + 8)));
                product += vector[at] * (2 * level - LEVEL_MAX);
                levels = levels << PLANES | level;
            }
            for (int plane = 0, word = i / Long.SIZE * PLANES; plane < PLANES; plane++, word++) {
                planes[word] =
                        planes[word] << LEVELS_PER_WORD
                                | Long.compress(levels, HIGH_BITS >>> plane);
            }
        }
        return new Code(norm, squared / product, planes);
    }

    /// Estimates the inner product with a vector whose planes begin at `from`.
    float product(long[] others, int from, float otherScale) {
        int sum = 0;
        for (int plane = 0; plane < PLANES; plane++) {
            sum = 2 * sum + planeProduct(others, from + plane);
        }
        return scale * otherScale * sum;
    }

    /// A probable upper bound of the inner product with a unit vector, from its signs alone. It takes a quarter of the time.
    float productBound(long[] others, int from) {
        return (scale / MEAN_ABSOLUTE * planeProduct(others, from) + SIGN_ERROR * norm)
                / (float) Math.sqrt(width());
    }

    /// The inner product of this code's `2l - 15` with one plane, whose bits stand for 1 and -1.
    private int planeProduct(long[] others, int from) {
        int differences = 0;
        for (int i = 0; i < planes.length; i += PLANES) {
            long other = others[from + i];
            differences +=
                    8 * Long.bitCount(other ^ planes[i])
                            + 4 * Long.bitCount(other ^ planes[i + 1])
                            + 2 * Long.bitCount(other ^ planes[i + 2])
                            + Long.bitCount(other ^ planes[i + 3]);
        }
        return LEVEL_MAX * width() - 2 * differences;
    }

    private int width() {
        return planes.length / PLANES * Long.SIZE;
    }

    ByteSlice encode() {
        ByteWriter out = new ByteWriter(Long.BYTES * (1 + planes.length));
        out.putInt(Float.floatToIntBits(norm));
        out.putInt(Float.floatToIntBits(scale));
        for (long word : planes) {
            out.putLong(word);
        }
        return out.intoSlice();
    }

    static Code decode(ByteSlice value, int width) {
        ByteReader in = new ByteReader(value);
        Code code =
                new Code(
                        Float.intBitsToFloat(in.getInt()),
                        Float.intBitsToFloat(in.getInt()),
                        new long[words(width)]);
        Arrays.setAll(code.planes, _ -> in.getLong());
        in.expectEnd();
        return code;
    }
}
