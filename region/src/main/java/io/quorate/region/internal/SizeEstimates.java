package io.quorate.region.internal;

import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;

/// Asks a store for its engine's estimate of a range's bytes, locks included. That is cheaper than a region's status, which counts
/// megabytes of a small range.
public final class SizeEstimates {
    /// The reply of a closed store is negative.
    public static final Service<KeyRange, Long> SERVICE =
            new Service<>("range-size", Codecs.versioned(1, KeyRange.class), Codecs.of(Long.class));

    private static final long CALL_NANOS = 10_000_000_000L;

    private SizeEstimates() {}

    public static long of(Env env, NodeId store, KeyRange range) {
        if (env.network().call(store, SERVICE, range, CALL_NANOS)
                        instanceof CallResult.Answered<Long>(Long bytes)
                && bytes >= 0) {
            return bytes;
        }
        Cancellation.check();
        throw new QuorateException(
                ErrorCode.CANNOT_CONNECT_NOW, "node " + store.value() + " does not answer");
    }
}
