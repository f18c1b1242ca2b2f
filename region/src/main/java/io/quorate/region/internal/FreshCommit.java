package io.quorate.region.internal;

import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RegionRequest.Prewrite;
import io.quorate.tso.api.Timestamp;

/// The `forUpdate` of a prewrite whose commit must lie after a fresh timestamp, which the region's leader draws.
public final class FreshCommit {

    private static final long FLAG = 1L << 62;

    private FreshCommit() {}

    /// @param forUpdate the commit lies after this too
    public static Timestamp after(Timestamp forUpdate) {
        return new Timestamp(FLAG | forUpdate.value());
    }

    public static boolean isWanted(RegionRequest request) {
        return request instanceof Prewrite prewrite && (prewrite.forUpdate().value() & FLAG) != 0;
    }

    /// The request as it would be had its coordinator drawn the timestamp.
    public static Prewrite with(Prewrite request, Timestamp fresh) {
        return new Prewrite(
                request.header(),
                request.mutations(),
                request.primary(),
                request.start(),
                Timestamp.max(fresh, new Timestamp(request.forUpdate().value() & ~FLAG)),
                request.ttlMillis(),
                request.onePhase(),
                request.maxCommit(),
                request.protocol(),
                request.secondaries(),
                request.waitMillis());
    }
}
