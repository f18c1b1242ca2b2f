package io.quorate.region.replica;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import java.util.function.BooleanSupplier;

/// For how long a program works on one request before the answer says where to go on. However busy the node is,
/// whoever asked hears of it: he would take a long silence for a lost node and ask again, which makes it busier.
/// Asked now and then, it also lets others have their turn, and ends a program that was cancelled.
final class WorkingTime implements BooleanSupplier {
    private static final long NANOS = 250_000_000L;

    private final Env env;

    private final long endNanos;

    WorkingTime(Env env) {
        this.env = env;

        endNanos = env.clock().nanos() + NANOS;
    }

    /// Whether there is time for more.
    @Override
    public boolean getAsBoolean() {
        Cancellation.check();
        return env.clock().nanos() < endNanos;
    }
}
