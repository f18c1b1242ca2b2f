package io.quorate.sql.plan;

import io.quorate.common.bytes.ByteSlice;
import java.lang.foreign.MemorySegment;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.datasketches.filters.bloomfilter.BloomFilter;
import org.apache.datasketches.filters.bloomfilter.BloomFilterBuilder;

/// Leaves out rows that a join will find no match for: those whose number in a column is not among the keys of
/// the join's other side. Rows without a match may slip through.
///
/// @param slot of a column of numbers
/// @param keys a Bloom filter as Apache DataSketches writes it
public record RuntimeFilter(int slot, ByteSlice keys) {
    private static final double SLIPPING_SHARE = 0.02;

    /// Any number, but the same for all, so that a query is the same again.
    private static final long SEED = 1;

    /// @param count of the keys
    /// @param keys hands each to whom it is given
    public static ByteSlice write(int count, Consumer<LongConsumer> keys) {
        BloomFilter filter =
                BloomFilterBuilder.createByAccuracy(Math.max(1, count), SLIPPING_SHARE, SEED);
        keys.accept(filter::update);
        return ByteSlice.wrap(filter.toByteArray());
    }

    public BloomFilter read() {
        return BloomFilter.heapify(MemorySegment.ofArray(keys.toByteArray()));
    }
}
