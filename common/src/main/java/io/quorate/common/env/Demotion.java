package io.quorate.common.env;

import io.quorate.common.env.scheduler.WorkClass;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Turns a statement into [bulk][Priority#BULK] work once it has computed or scanned for about 100 ms. The threads that
/// [share][Priority#shared] its work add to one account, and change their priority together.
///
/// The static methods do nothing outside [#watch], or under a priority that was set explicitly.
public final class Demotion implements WorkClass {
    private static final long FOREGROUND_NANOS_MAX = 100_000_000;

    private final AtomicLong chargedNanos = new AtomicLong();
    private volatile @Nullable Object lockHolder;

    private Demotion() {}

    /// Runs a client's request.
    public static <T> T watch(Supplier<T> request) {
        return WorkClass.current() == ORDINARY ? new Demotion().call(request) : request.get();
    }

    /// A new statement begins, in the foreground.
    public static void reset() {
        if (WorkClass.current() instanceof Demotion demotion) {
            demotion.chargedNanos.set(0);
        }
    }

    /// Adds work that was done for the statement on any node.
    public static void charge(long nanos) {
        if (WorkClass.current() instanceof Demotion demotion) {
            demotion.chargedNanos.addAndGet(nanos);
        }
    }

    /// Keeps the request in the foreground while `holder` has row locks, for which short transactions may wait. Of nested
    /// holders, the outermost counts.
    public static void exempt(Object holder) {
        if (WorkClass.current() instanceof Demotion demotion && demotion.lockHolder == null) {
            demotion.lockHolder = holder;
        }
    }

    public static void endExemption(Object holder) {
        if (WorkClass.current() instanceof Demotion demotion && demotion.lockHolder == holder) {
            demotion.lockHolder = null;
        }
    }

    @Override
    public boolean isBulk() {
        return chargedNanos.get() >= FOREGROUND_NANOS_MAX && lockHolder == null;
    }
}
