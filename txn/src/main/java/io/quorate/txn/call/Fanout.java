package io.quorate.txn.call;

import io.quorate.common.env.Env;
import io.quorate.common.env.Parallel;
import java.util.List;
import java.util.function.Supplier;

/// Runs requests to several regions in parallel.
public final class Fanout {
    /// How many run at the same time at most.
    public static final int WIDTH = 16;

    private Fanout() {}

    /// See [Parallel#all].
    public static <T> List<T> all(Env env, String name, List<Supplier<T>> work) {
        return Parallel.all(env, name, WIDTH, work);
    }
}
