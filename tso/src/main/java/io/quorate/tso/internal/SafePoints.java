package io.quorate.tso.internal;

import io.quorate.tso.api.Timestamp;
import io.quorate.tso.api.TimestampOracle;
import org.jspecify.annotations.Nullable;

/// The progress of garbage collection, which the oracle's group stores from cluster version 7.
///
/// Every answer with timestamps carries the stored safe point. A region's new leader draws a
/// timestamp before it takes a lock, so it knows each safe point that was stored before its term.
public interface SafePoints {
    /// Returns null for an oracle that is not replicated.
    static @Nullable SafePoints of(TimestampOracle oracle) {
        return oracle instanceof SafePoints points ? points : null;
    }

    /// Returns the highest safe point that this node has learned since it started.
    Timestamp knownSafePoint();

    /// Raises [#knownSafePoint] to a safe point that the oracle has stored.
    void learn(Timestamp safePoint);

    /// Raises the stored marks, and returns them. Throws if the oracle does not answer.
    Marks raise(Marks marks);

    /// How far garbage collection has come in all regions.
    ///
    /// @param safePoint no transaction that started before it may lock or write
    /// @param collected every region that has older history has logged its collection
    record Marks(Timestamp safePoint, Timestamp collected) {
        public static final Marks NONE = new Marks(Timestamp.ZERO, Timestamp.ZERO);

        public Marks max(Marks other) {
            return new Marks(
                    Timestamp.max(safePoint, other.safePoint),
                    Timestamp.max(collected, other.collected));
        }
    }
}
