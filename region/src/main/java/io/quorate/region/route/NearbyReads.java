package io.quorate.region.route;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Trace;
import io.quorate.common.internal.Deadline;
import io.quorate.common.trace.Step;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.RegionRequest;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Serves follower and stale reads from this node's replicas, unless its disk has stalled. Thread-safe.
///
/// A read that times out is left running, and the leaders answer until it has ended. A fixed pause
/// would fail the stale reads of a node that is cut off, long after its disk has recovered. A
/// cancelled read can time out too, or a short `statement_timeout` would hide the stall.
public final class NearbyReads {
    private final Env env;
    private final @Nullable LocalRegions local;

    /// When each read times out that still runs although its caller has left.
    private final Queue<Deadline> abandoned = new ConcurrentLinkedQueue<>();

    /// @param local the regions of this node; null if it has none
    public NearbyReads(Env env, @Nullable LocalRegions local) {
        this.env = env;
        this.local = local;
    }

    /// Reads at this node's replica of a key. Null if the leader has to answer.
    public @Nullable RegionReply read(
            ByteSlice key, Function<RegionHeader, RegionRequest> request, long timeoutNanos) {
        LocalRegions store = local;
        if (store == null || hasOverdueRead()) {
            return null;
        }
        Trace trace = Trace.current();
        long mark = trace.begin(env);
        try {
            Deadline deadline = Deadline.in(env, ScanReplicas.TRY_NANOS);
            DetachedRead read =
                    DetachedRead.start(env, () -> store.readHere(key, request, timeoutNanos));
            if (read.await(ScanReplicas.TRY_NANOS)) {
                return read.reply();
            }
            if (Cancellation.isWanted()) {
                read.cancel();
            }
            abandoned.add(deadline);
            read.whenEnded(() -> abandoned.remove(deadline));
            return null;
        } finally {
            trace.end(env, mark, Step.READ, "local replica");
        }
    }

    private boolean hasOverdueRead() {
        return !abandoned.isEmpty() && abandoned.stream().anyMatch(each -> each.leftNanos() == 0);
    }
}
