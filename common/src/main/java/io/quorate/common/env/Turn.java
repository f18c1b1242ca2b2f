package io.quorate.common.env;

/// The turn of a virtual thread that computes for long: it ends each millisecond, so that others run, too,
/// and whoever wants to stop it is one of them. For one thread.
final class Turn {
    private static final long NANOS = 1_000_000;

    /// After a wait, bulk work computes for this long before it needs a CPU slot.
    private static final long FIRST_BULK_NANOS = 200_000;

    private final Env env;
    private long startNanos;
    private boolean isFirst;

    Turn(Env env) {
        this.env = env;
        begin();
    }

    /// The thread did not compute until now.
    void begin() {
        startNanos = env.clock().nanos();
        isFirst = true;
    }

    /// To be called now and then.
    void goOn() {
        long nanos = env.clock().nanos() - startNanos;
        if (nanos >= NANOS
                || (isFirst && nanos >= FIRST_BULK_NANOS && Priority.current().isBulk())) {
            // The rest may have been a pause of the process.
            Demotion.charge(Math.min(nanos, NANOS));
            env.tasks().letOthersRun();
            begin();
            isFirst = false;
        }
    }
}
