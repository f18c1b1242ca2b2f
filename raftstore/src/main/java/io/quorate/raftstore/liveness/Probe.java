package io.quorate.raftstore.liveness;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// Goes through every thread of a store that its groups need: when all have passed it on, the store does
/// its work. The log writer passes it only after a sync that came to its end lately.
public final class Probe {
    private final AtomicInteger left;
    private final Consumer<String> whenThrough;

    /// @param stations how many threads have to pass it
    /// @param whenThrough takes the name of the last of them
    public Probe(int stations, Consumer<String> whenThrough) {
        this.left = new AtomicInteger(stations);
        this.whenThrough = whenThrough;
    }

    public void pass(String thread) {
        if (left.decrementAndGet() == 0) {
            whenThrough.accept(thread);
        }
    }
}
