package io.quorate.region.route;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Trace;
import io.quorate.common.trace.Step;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Serves follower and stale reads from this node's replicas, unless its disk has stalled. Thread-safe.
///
/// A read that times out is left running, and the leaders answer until it has ended. A fixed pause
/// would fail the stale reads of a node that is cut off, long after its disk has recovered.
public final class NearbyReads {
    private final Env env;
    private final @Nullable LocalRegions local;
    private final AtomicInteger overdueCount = new AtomicInteger();

    /// @param local the regions of this node; null if it has none
    public NearbyReads(Env env, @Nullable LocalRegions local) {
        this.env = env;
        this.local = local;
    }

    /// Reads at this node's replica of a key. Null if the leader has to answer.
    public @Nullable RegionReply read(
            ByteSlice key, Function<RegionHeader, RegionRequest> request, long timeoutNanos) {
        LocalRegions store = local;
        if (store == null || overdueCount.get() > 0) {
            return null;
        }
        Trace trace = Trace.current();
        long mark = trace.begin(env);
        try {
            DetachedRead read =
                    DetachedRead.start(env, () -> store.readHere(key, request, timeoutNanos));
            if (read.await(ScanReplicas.TRY_NANOS)) {
                return read.reply();
            }
            if (Cancellation.isWanted()) {
                read.cancel();
            } else {
                overdueCount.incrementAndGet();
                read.whenEnded(overdueCount::decrementAndGet);
            }
            return null;
        } finally {
            trace.end(env, mark, Step.READ, "local replica");
        }
    }
}
