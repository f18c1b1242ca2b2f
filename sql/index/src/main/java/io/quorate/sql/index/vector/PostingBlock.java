package io.quorate.sql.index.vector;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.row.VectorKeys;
import java.util.List;

/// The decoded postings of one version of a partition. Immutable.
final class PostingBlock {
    private final long version;
    private final int words;
    private final float[] norms;
    private final float[] scales;
    private final long[] planes;
    private final ByteSlice references;
    private final int[] offsets;

    PostingBlock(long version, List<KeyValue> postings, int width) {
        this.version = version;
        words = Code.words(width);
        norms = new float[postings.size()];
        scales = new float[norms.length];
        planes = new long[norms.length * words];
        offsets = new int[norms.length + 1];
        ByteWriter packed = new ByteWriter();
        for (int i = 0; i < norms.length; i++) {
            Code code = Code.decode(postings.get(i).value(), width);
            norms[i] = code.norm();
            scales[i] = code.scale();
            System.arraycopy(code.planes(), 0, planes, i * words, words);
            packed.putRaw(VectorKeys.referenceOf(postings.get(i).key()));
            offsets[i + 1] = packed.length();
        }
        references = packed.toSlice();
    }

    long version() {
        return version;
    }

    int size() {
        return norms.length;
    }

    long heapBytes() {
        return (long) Long.BYTES * planes.length
                + 3L * Integer.BYTES * size()
                + references.length();
    }

    ByteSlice reference(int position) {
        return references.slice(offsets[position], offsets[position + 1]);
    }

    /// Offers the postings with their estimated [scores][VectorSpace#score].
    void rank(VectorSpace space, float[] query, float[] centroid, Ranking ranking) {
        // For a residual r, the score is |q - c|² + |r|² - 2 (q - c)·r, or else -q·c - q·r.
        boolean byProduct = space.ranksByProduct();
        Code code = byProduct ? Code.of(query) : Code.ofResidual(query, centroid);
        float centroidScore = space.score(query, centroid);
        float weight = byProduct ? 1 : 2;
        for (int i = 0; i < norms.length; i++) {
            float known = centroidScore + (byProduct ? 0 : norms[i] * norms[i]);
            if (ranking.admits(known - weight * norms[i] * code.productBound(planes, i * words))) {
                float score = known - weight * code.product(planes, i * words, scales[i]);
                if (ranking.admits(score)) {
                    ranking.offer(score, reference(i));
                }
            }
        }
    }

    /// Whether a posting seems nearer to another centroid than to its own.
    ///
    /// @param other relative to this partition's centroid
    boolean isNearerTo(int position, Code other) {
        return 2 * other.product(planes, position * words, scales[position])
                > other.norm() * other.norm();
    }
}
