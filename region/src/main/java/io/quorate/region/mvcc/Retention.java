package io.quorate.region.mvcc;

import io.quorate.tso.api.Timestamp;

/// How far a region looks back.
///
/// @param safePoint no transaction that started before locks or writes anything here any more
/// @param collected what only reads before this would see, and what became of transactions that
///     started before, may be forgotten.
///     It lies after the safe point only if a full store has deleted history ahead of the log
public record Retention(Timestamp safePoint, Timestamp collected) {
    /// Everything is kept.
    public static final Retention ALL = new Retention(Timestamp.ZERO, Timestamp.ZERO);

    public Retention max(Retention other) {
        return new Retention(
                Timestamp.max(safePoint, other.safePoint),
                Timestamp.max(collected, other.collected));
    }

    /// Marks only ever rise.
    public Retention raised(Timestamp newSafePoint, boolean collect) {
        Timestamp safe = Timestamp.max(safePoint, newSafePoint);
        return new Retention(safe, collect ? Timestamp.max(collected, newSafePoint) : collected);
    }
}
