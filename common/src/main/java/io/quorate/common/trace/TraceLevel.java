package io.quorate.common.trace;

/// How much a trace collects. Every level has the round trips, and the last two have the breakdown.
public enum TraceLevel {
    /// For background work.
    ROUND_TRIPS,

    /// A [Breakdown] and the longest lock waits, for every statement of a client.
    BREAKDOWN,
    SPANS,
    /// The [BlockReads] too, but no spans. Needs cluster version 7.
    BLOCKS
}
