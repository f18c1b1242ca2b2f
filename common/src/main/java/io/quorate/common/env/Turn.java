package io.quorate.common.env;

/// The turn of a virtual thread that computes for long: it ends each millisecond, so that others run, too,
/// and whoever wants to stop it is one of them. For one thread.
final class Turn {
    private static final long NANOS = 1_000_000;

    private final Env env;
    private long startNanos;

    Turn(Env env) {
        this.env = env;
        begin();
    }

    /// The thread did not compute until now.
    void begin() {
        startNanos = env.clock().nanos();
    }

    /// To be called now and then.
    void goOn() {
        if (env.clock().nanos() - startNanos >= NANOS) {
            env.tasks().letOthersRun();
            begin();
        }
    }
}
