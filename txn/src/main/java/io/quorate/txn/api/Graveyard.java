package io.quorate.txn.api;

import io.quorate.region.api.KeyRange;
import io.quorate.tso.api.Timestamp;
import java.util.List;

/// Knows which keys are never asked for any more, though they have rows: those of dropped tables.
public interface Graveyard {
    /// Where nobody has anything.
    Graveyard NONE =
            new Graveyard() {
                @Override
                public List<KeyRange> deadSince(Timestamp safePoint) {
                    return List.of();
                }

                @Override
                public void buried(List<KeyRange> ranges) {}
            };

    /// Ranges of which nobody knows who reads or writes at `safePoint` or later. What is answered counts
    /// when every transaction that started before is over.
    List<KeyRange> deadSince(Timestamp safePoint);

    /// The safe point stays at or below this timestamp, however old it is.
    ///
    /// @param keptMillis how long the collector keeps old versions anyway
    default Timestamp heldAt(long keptMillis) {
        return Timestamp.MAX;
    }

    /// All that was in these ranges is deleted.
    void buried(List<KeyRange> ranges);
}
