package io.quorate.common.env.scheduler;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// A platform thread of a [Shard].
final class Carrier extends Thread {
    /// Whether it is counted on to look at the queues soon: it is neither asleep nor in a long task.
    final AtomicBoolean isActive = new AtomicBoolean();

    /// Whether it counts against the limit on carriers that run ordinary threads.
    final AtomicBoolean hasSlot = new AtomicBoolean();

    /// Set by the thread that takes it off the idle stack.
    volatile boolean isWoken;

    /// When its current task or non-blocking poll began.
    volatile long stepNanos = System.nanoTime();

    final Shard shard;

    private final Consumer<Carrier> body;

    Carrier(Shard shard, Consumer<Carrier> body) {
        super(null, null, "carrier", 0, false);
        this.shard = shard;
        this.body = body;
        setDaemon(true);
    }

    @Override
    public void run() {
        body.accept(this);
    }
}
