package io.quorate.raftstore.internal;

import io.quorate.common.env.Env;
import java.util.concurrent.atomic.LongAdder;

/// The measure by which a node's storage engine tells placement that its cache is too small.
public final class CacheMisses {
    private CacheMisses() {}

    /// Returns the node's counter of the microseconds that slow disk reads for requests have taken.
    /// Reads for bulk work and for applying entries do not count, since no other leader would spare them.
    public static LongAdder waitedMicros(Env env) {
        return env.metrics().counter("quorate_region_slow_read_micros_total");
    }
}
