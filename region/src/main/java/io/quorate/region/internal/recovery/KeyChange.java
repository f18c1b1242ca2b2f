package io.quorate.region.internal.recovery;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.tso.api.Timestamp;
import org.jspecify.annotations.Nullable;

/// A change of one key that a recovery drops, completes or cannot vouch for.
///
/// @param start of its transaction
/// @param commit null if no survivor knows of one
public record KeyChange(
        ByteSlice key, boolean isDeletion, Timestamp start, @Nullable Timestamp commit, Fate fate) {
    public enum Fate {
        /// Committed after the cut.
        DISCARDED,
        /// Prewritten, and not known to be committed.
        ROLLED_BACK,
        /// Still locked, though its transaction is committed.
        COMPLETED,
        /// Kept, though other changes of its transaction may be missing.
        UNCONFIRMED
    }
}
