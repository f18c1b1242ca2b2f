package io.quorate.sql.catalog.part;

/// Where a sequence stands.
///
/// @param called whether `value` was served, or is the next to be
public record SequencePosition(long value, boolean called) {}
