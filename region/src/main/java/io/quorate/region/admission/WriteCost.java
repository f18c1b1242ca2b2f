package io.quorate.region.admission;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Priority;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionRequest;

/// The new data of a request, as its sender and the region's leader both count it.
///
/// @param isBulk whether it queues as bulk work. A small write never does, because it may hold locks that commits need
public record WriteCost(long bytes, boolean isBulk) {
    private static final WriteCost NONE = new WriteCost(0, false);

    /// No smaller write is bulk.
    public static final long LARGE_BYTES_MIN = 32 << 10;

    /// About two seconds for a MiB.
    private static final long EXTRA_NANOS_PER_BYTE = 2_000;

    /// At the calling thread's priority.
    public static WriteCost of(RegionRequest request) {
        if (request instanceof RegionRequest.Prewrite prewrite) {
            long bytes = 0;
            for (Mutation each : prewrite.mutations()) {
                bytes += (long) each.key().length() + each.value().length();
            }
            return new WriteCost(
                    bytes, bytes >= LARGE_BYTES_MIN && Priority.current() == Priority.BULK);
        }
        if (request instanceof RegionRequest.Load load) {
            return ofPage(load.page().bytes());
        }
        return request instanceof RegionRequest.Ingest ingest
                ? ofPage(ingest.page().bytes())
                : NONE;
    }

    private static WriteCost ofPage(ByteSlice page) {
        return new WriteCost(page.length(), page.length() >= LARGE_BYTES_MIN);
    }

    /// The time that the request gets beyond the usual timeouts. Repeating a slow page would only add to the load.
    public long extraNanos() {
        return isBulk ? bytes * EXTRA_NANOS_PER_BYTE : 0;
    }

    boolean isSmall() {
        return bytes < LARGE_BYTES_MIN;
    }
}
