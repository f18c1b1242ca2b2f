package io.quorate.sql.plan;

import io.quorate.common.bytes.ByteSlice;
import java.lang.foreign.MemorySegment;
import org.apache.datasketches.filters.bloomfilter.BloomFilter;
import org.apache.datasketches.filters.bloomfilter.BloomFilterBuilder;
import org.jspecify.annotations.Nullable;

/// Leaves out rows that a join will find no match for: those whose number in a column is not among the keys of
/// the join's other side. Rows without a match may slip through.
///
/// @param slot of a column of numbers
/// @param keys a Bloom filter as Apache DataSketches writes it
public record RuntimeFilter(int slot, ByteSlice keys) {
    private static final double SLIPPING_SHARE = 0.02;

    /// Any number, but the same for all, so that a query is the same again.
    private static final long SEED = 1;

    /// Collects the keys of a filter, in memory that does not grow with their number.
    public static final class Builder {
        /// The most distinct keys. A filter of more is too long to be sent with each request.
        public static final int KEYS_MAX = 1 << 16;

        private final BloomFilter filter;

        /// The keys that the filter did not seem to have yet, which are almost all distinct ones.
        private int distinct;

        /// @param count an upper bound on the number of distinct keys, or [#KEYS_MAX]
        public Builder(int count) {
            filter =
                    BloomFilterBuilder.createByAccuracy(
                            Math.clamp(count, 1, KEYS_MAX), SLIPPING_SHARE, SEED);
        }

        public void add(long key) {
            if (distinct <= KEYS_MAX && !filter.queryAndUpdate(key)) {
                distinct++;
            }
        }

        /// Returns null if there are too many distinct keys.
        public @Nullable ByteSlice build() {
            return distinct <= KEYS_MAX ? ByteSlice.wrap(filter.toByteArray()) : null;
        }
    }

    public BloomFilter read() {
        return BloomFilter.heapify(MemorySegment.ofArray(keys.toByteArray()));
    }
}
