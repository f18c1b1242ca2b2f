package io.quorate.region.api;

import io.quorate.tso.api.Timestamp;
import org.jspecify.annotations.Nullable;

/// A row lock as its transaction remembers it.
///
/// @param since no conflicting transaction may have committed on the key after this
public record HeldLock(RowLock mode, Timestamp since) {
    /// Written out, because the derived method is slow until the optimizing compiler inlines it.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof HeldLock that && mode == that.mode && since.equals(that.since);
    }

    @Override
    public int hashCode() {
        return 31 * since.hashCode() + mode.ordinal();
    }
}
