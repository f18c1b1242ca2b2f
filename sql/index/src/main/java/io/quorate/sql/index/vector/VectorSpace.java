package io.quorate.sql.index.vector;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.row.VectorEntries;
import io.quorate.sql.type.BitString;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.embedding.DenseVector;
import io.quorate.sql.type.embedding.Distance;
import io.quorate.sql.type.embedding.FloatKernels;

/// Maps the values of an indexed column to points whose Euclidean distances or inner products rank
/// them as the operator does. For the L1 and Jaccard distances the ranking is only similar.
///
/// Stored centroids and postings depend on this mapping, so it must not change.
final class VectorSpace {
    /// Short vectors are padded, which gives their codes more precision.
    private static final int WIDTH_MIN = 128;

    /// Longer bit strings are folded.
    private static final int WIDTH_MAX = 4_096;

    /// Keeps sums of squares finite.
    private static final float COORDINATE_MAX = 1e16f;

    private static final int ROTATION_ROUNDS = 4;

    /// By how many standard deviations a partition's best inner product is expected to exceed that
    /// of its centroid.
    private static final double PRODUCT_DEVIATIONS = 2;

    private final SqlType type;
    private final Distance distance;
    private final int width;

    /// @param type its modifier is the number of dimensions
    VectorSpace(SqlType type, Distance distance) {
        this.type = type;
        this.distance = distance;
        width =
                Math.clamp(
                        Math.ceilDiv(type.typmod(), Long.SIZE) * (long) Long.SIZE,
                        WIDTH_MIN,
                        WIDTH_MAX);
    }

    /// The number of coordinates of a point, which is a multiple of 64.
    int width() {
        return width;
    }

    int pointBytes() {
        return width * Float.BYTES;
    }

    boolean ranksByProduct() {
        return distance == Distance.NEGATIVE_INNER_PRODUCT;
    }

    boolean ranksAsOperator() {
        return distance != Distance.L1 && distance != Distance.JACCARD;
    }

    boolean contains(Object vector) {
        return VectorEntries.dimensionsOf(vector) == type.typmod()
                && VectorEntries.hasDistance(distance, vector);
    }

    /// Smaller for nearer points. Both must be rotated, or neither.
    float score(float[] query, float[] point) {
        return ranksByProduct()
                ? -FloatKernels.dot(query, point)
                : FloatKernels.squaredDistance(query, point);
    }

    /// Scores a partition by its centroid. The score is smaller if the partition is more likely to
    /// hold the nearest points, and is comparable only with the scores of other partitions.
    ///
    /// - For the cosine only the centroid's direction counts. The mean of scattered unit vectors is
    ///   short, which says nothing about how near the best of them is.
    /// - For the inner product, a partition of long vectors gets a bonus, since their products
    ///   scatter widely around the centroid's. The centroid's length stands in for the spread of its
    ///   partition, which the directory does not store.
    double partitionScore(float[] query, float queryNorm, float[] centroid, float centroidNorm) {
        if (distance == Distance.COSINE) {
            return centroidNorm == 0 ? 0 : -FloatKernels.dot(query, centroid) / centroidNorm;
        }
        if (ranksByProduct()) {
            double deviation = (double) queryNorm * centroidNorm / Math.sqrt(type.typmod());
            return score(query, centroid) - PRODUCT_DEVIATIONS * deviation;
        }
        return score(query, centroid);
    }

    static float normOf(float[] point) {
        return (float) Math.sqrt(FloatKernels.dot(point, point));
    }

    float[] pointOfEntry(ByteSlice value) {
        return pointOf(VectorEntries.decode(type, value));
    }

    float[] pointOf(Object vector) {
        float[] point = new float[width];
        if (vector instanceof BitString bits) {
            float one =
                    distance == Distance.JACCARD
                            ? (float) (1 / Math.sqrt(Math.max(1, bits.count())))
                            : 1;
            for (int i = 0; i < bits.length(); i++) {
                point[i % width] += bits.get(i) * one * sign(noise(-1 - i / Long.SIZE), i);
            }
        } else {
            DenseVector dense = (DenseVector) vector;
            double factor = distance == Distance.COSINE ? 1 / dense.norm() : 1;
            float[] elements = dense.elements();
            for (int i = 0; i < elements.length; i++) {
                float scaled = (float) (elements[i] * factor);
                point[i] =
                        Math.abs(scaled) > COORDINATE_MAX
                                ? Math.copySign(COORDINATE_MAX, scaled)
                                : scaled;
            }
        }
        return point;
    }

    /// Applies a fixed pseudo-random rotation in place, and returns its argument. That keeps all distances, and spreads any
    /// vector evenly over the coordinates, as [Code] assumes.
    float[] rotate(float[] point) {
        int block = Integer.highestOneBit(width);
        float scale = (float) (1 / Math.sqrt(block));
        for (int round = 0; round < ROTATION_ROUNDS; round++) {
            int from = round % 2 == 0 ? 0 : width - block;
            for (int word = from; word < from + block; word += Long.SIZE) {
                long signs = noise(round * WIDTH_MAX + word);
                for (int i = word; i < word + Long.SIZE; i++) {
                    point[i] *= scale * sign(signs, i);
                }
            }
            // The fast Walsh-Hadamard transform.
            for (int half = 1; half < block; half *= 2) {
                for (int start = from; start < from + block; start += 2 * half) {
                    for (int i = start; i < start + half; i++) {
                        float left = point[i];
                        float right = point[i + half];
                        point[i] = left + right;
                        point[i + half] = left - right;
                    }
                }
            }
        }
        return point;
    }

    private static int sign(long bits, int position) {
        return 1 - 2 * (int) ((bits >>> position) & 1);
    }

    /// The SplitMix64 output with this number.
    static long noise(long number) {
        long mixed = (number + 1) * 0x9e3779b97f4a7c15L;
        mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }
}
