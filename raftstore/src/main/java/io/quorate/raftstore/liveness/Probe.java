package io.quorate.raftstore.liveness;

import java.util.concurrent.atomic.AtomicInteger;

/// Goes through every thread of a store that its groups need: when all have passed it on, the store does
/// its work. The log writer passes it only after a sync that came to its end lately.
public final class Probe {
    private final AtomicInteger left;
    private final Runnable whenThrough;

    /// @param stations how many threads have to pass it
    public Probe(int stations, Runnable whenThrough) {
        this.left = new AtomicInteger(stations);
        this.whenThrough = whenThrough;
    }

    public void pass() {
        if (left.decrementAndGet() == 0) {
            whenThrough.run();
        }
    }
}
