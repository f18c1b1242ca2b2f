package io.quorate.region.replica;

import io.quorate.common.check.Check;
import io.quorate.tso.api.Timestamp;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/// The newest timestamp at which a replica has all versions or their locks, so that it can be read there without its
/// leader. It comes from a [read index][ReadPipeline#readIndex] for the whole region, and counts once that is applied.
public final class ClosedTimestamp {
    private final LongSupplier appliedIndex;
    private final AtomicReference<State> state;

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
        return Check.present(state.get(), "there is always a state").at(appliedIndex.getAsLong());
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
