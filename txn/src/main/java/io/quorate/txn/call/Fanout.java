package io.quorate.txn.call;

import io.quorate.common.env.Env;
import io.quorate.common.env.Parallel;
import io.quorate.region.internal.SizeLimits;
import java.util.List;
import java.util.function.Supplier;

/// Runs requests to several regions in parallel.
public final class Fanout {
    /// How many run at the same time at most.
    public static final int WIDTH = 16;

    private Fanout() {}

    /// Returns how many requests of this size may run at the same time. Together they carry about
    /// two of the largest rows at most, because each is copied several times on each replica.
    public static int widthFor(long requestBytes) {
        return Math.clamp(2L * SizeLimits.ROW_BYTES_MAX / Math.max(1, requestBytes), 1, WIDTH);
    }

    /// See [Parallel#all].
    public static <T> List<T> all(Env env, String name, List<Supplier<T>> work) {
        return Parallel.all(env, name, WIDTH, work);
    }
}
