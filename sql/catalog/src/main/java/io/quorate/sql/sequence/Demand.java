package io.quorate.sql.sequence;

/// What a caller wants from the owner of a sequence.
///
/// @param count how many values to draw
/// @param peeks asks for the last value that was served instead
/// @param isOfRoutine whether a routine asks, which may do so for each of many rows. A remote owner is not told
record Demand(long count, boolean peeks, boolean isOfRoutine) {
    /// Makes the owner release the sequence.
    static final Demand RELEASE = new Demand(0, false, false);
}
