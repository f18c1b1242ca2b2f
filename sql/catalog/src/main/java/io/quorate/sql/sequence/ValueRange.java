package io.quorate.sql.sequence;

/// Consecutive values of a sequence.
record ValueRange(long first, long count) {}
