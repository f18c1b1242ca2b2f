package io.quorate.region.replica;

import io.quorate.common.check.Check;
import io.quorate.tso.api.Timestamp;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The newest timestamp at which a replica has all versions or their locks, so that it can be read there without its
/// leader. It comes from a [read index][ReadPipeline#readIndex] for the whole region, and counts once that is applied.
/// While the region is [quiet][io.quorate.region.closed] it follows a timestamp that it shares with others.
public final class ClosedTimestamp {
    private final LongSupplier appliedIndex;
    private final AtomicReference<State> state;
    private volatile @Nullable Supplier<Timestamp> shared;

    /// @param next counts from `nextIndex` on
    private record State(Timestamp closed, Timestamp next, long nextIndex) {
        Timestamp at(long applied) {
            return applied >= nextIndex ? next : closed;
        }
    }

    ClosedTimestamp(LongSupplier appliedIndex) {
        this.appliedIndex = appliedIndex;
        state = new AtomicReference<>(new State(Timestamp.ZERO, Timestamp.ZERO, 0));
    }

    public Timestamp get() {
        Supplier<Timestamp> followed = shared;
        if (followed != null) {
            Timestamp closed = followed.get();
            // Otherwise it may have advanced after the region woke.
            if (shared == followed) {
                return closed;
            }
        }
        return Check.present(state.get(), "there is always a state").at(appliedIndex.getAsLong());
    }

    /// Follows `source` from now on, if the read index for its current value is applied. For one thread, as [#unfollow].
    public boolean follow(Supplier<Timestamp> source, long index) {
        boolean isApplied = appliedIndex.getAsLong() >= index;
        if (isApplied) {
            shared = source;
        }
        return isApplied;
    }

    /// Stays at the current value. Before the followed timestamp advances.
    public void unfollow() {
        closeAt(get(), 0);
        shared = null;
    }

    /// An earlier one that is still awaited stays, or a replica that always lags would never close any.
    public void closeAt(Timestamp timestamp, long index) {
        long applied = appliedIndex.getAsLong();
        state.updateAndGet(old ->
                applied < old.nextIndex() || !timestamp.isAfter(old.next())
                        ? old
                        : new State(old.next(), timestamp, index));
    }
}
