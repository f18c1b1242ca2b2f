package io.quorate.sql.index.vector;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.IntToDoubleFunction;
import java.util.function.LongFunction;
import java.util.function.ToDoubleFunction;

/// All partitions of an index at one version of its head.
///
/// @param partitions by ascending id
/// @param readAt a snapshot that has this version
/// @param centroidNorms the length of each partition's centroid
@SuppressWarnings("ArrayRecordComponent") // Directories are compared by their versions.
record Directory(Head head, List<Partition> partitions, Timestamp readAt, float[] centroidNorms) {
    static final Directory EMPTY = new Directory(Head.ABSENT, List.of(), Timestamp.ZERO);

    private static final int PARTITION_BYTES = 64;

    Directory(Head head, List<Partition> partitions, Timestamp readAt) {
        this(head, partitions, readAt, new float[partitions.size()]);
        for (int i = 0; i < centroidNorms.length; i++) {
            centroidNorms[i] = VectorSpace.normOf(partitions.get(i).centroid());
        }
    }

    /// Counts the postings of all partitions.
    long postings() {
        return partitions.stream().mapToLong(Partition::size).sum();
    }

    long heapBytes() {
        return partitions.isEmpty()
                ? 0
                : partitions.size()
                        * (PARTITION_BYTES
                                + (long) Float.BYTES * partitions.getFirst().centroid().length);
    }

    /// Sorts the partitions for a search, with those first that most likely hold the nearest rows.
    ///
    /// @param query a rotated point
    List<Partition> inProbeOrder(VectorSpace space, float[] query) {
        float queryNorm = VectorSpace.normOf(query);
        return sortedByPosition(i ->
                space.partitionScore(
                        query, queryNorm, partitions.get(i).centroid(), centroidNorms[i]));
    }

    /// The partitions by the ascending scores of their centroids.
    List<Partition> sortedBy(ToDoubleFunction<float[]> score) {
        return sortedByPosition(i -> score.applyAsDouble(partitions.get(i).centroid()));
    }

    private List<Partition> sortedByPosition(IntToDoubleFunction score) {
        long[] order = new long[partitions.size()];
        for (int i = 0; i < order.length; i++) {
            int bits = Float.floatToIntBits((float) score.applyAsDouble(i));
            // Negative floats sort as integers once their magnitude is inverted.
            order[i] = ((long) (bits < 0 ? bits ^ Integer.MAX_VALUE : bits) << Integer.SIZE) | i;
        }
        Arrays.sort(order);
        List<Partition> sorted = new ArrayList<>(order.length);
        for (long each : order) {
            sorted.add(partitions.get((int) each));
        }
        return sorted;
    }

    /// Leaves out the centroids, which have keys of their own.
    static ByteSlice encode(Collection<Partition> partitions) {
        ByteWriter out = new ByteWriter();
        out.putVarInt(partitions.size());
        long previous = 0;
        for (Partition each : partitions) {
            out.putVarLong(each.id() - previous);
            out.putVarLong(each.version() - each.id());
            out.putVarInt(each.size());
            out.putVarInt(each.removed());
            previous = each.id();
        }
        return out.toSlice();
    }

    static List<Partition> decode(ByteSlice value, LongFunction<float[]> centroids) {
        ByteReader in = new ByteReader(value);
        List<Partition> partitions = new ArrayList<>();
        long id = 0;
        for (int left = in.getCount(); left > 0; left--) {
            id += in.getVarLong();
            partitions.add(
                    new Partition(
                            id,
                            id + in.getVarLong(),
                            in.getVarInt(),
                            in.getVarInt(),
                            centroids.apply(id)));
        }
        in.expectEnd();
        return partitions;
    }
}
