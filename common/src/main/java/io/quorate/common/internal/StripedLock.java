package io.quorate.common.internal;

import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// A lock for state that every transaction reads and adds to, but that is seldom needed as a whole. Each stripe guards a part
/// of its own. Shared state may be read under any stripe, and is changed under all.
///
/// Reentrant, except that a thread with only one stripe must take no other.
public final class StripedLock<S> {
    private final List<Stripe<S>> stripes;

    /// A stripe that the caller holds, until it is closed.
    public static final class Stripe<S> implements AutoCloseable {
        private final ReentrantLock lock = new ReentrantLock();
        private final S part;

        private Stripe(S part) {
            this.part = part;
        }

        public S part() {
            return part;
        }

        @Override
        public void close() {
            lock.unlock();
        }
    }

    /// @param newPart makes the part for a stripe's index
    public StripedLock(int count, IntFunction<S> newPart) {
        stripes =
                IntStream.range(0, count)
                        .mapToObj(index -> new Stripe<>(newPart.apply(index)))
                        .toList();
    }

    /// Locks the stripe of a key.
    public Stripe<S> lock(long key) {
        // Fibonacci hashing spreads keys that differ by a multiple of the count.
        Stripe<S> stripe =
                stripes.get(
                        (int)
                                Math.unsignedMultiplyHigh(
                                        key * 0x9e37_79b9_7f4a_7c15L, stripes.size()));
        stripe.lock.lock();
        return stripe;
    }

    public void lockAll() {
        stripes.forEach(stripe -> stripe.lock.lock());
    }

    public void unlockAll() {
        stripes.forEach(Stripe::close);
    }

    /// Visits each part in order, under its stripe.
    public void forEach(Consumer<S> visitor) {
        for (Stripe<S> stripe : stripes) {
            stripe.lock.lock();
            try (stripe) {
                visitor.accept(stripe.part);
            }
        }
    }
}
