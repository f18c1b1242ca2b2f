package io.quorate.common.trace;

/// How much a trace collects. Each level includes those before it.
public enum TraceLevel {
    /// For background work.
    ROUND_TRIPS,

    /// A [Breakdown] and the longest lock waits, for every statement of a client.
    BREAKDOWN,
    SPANS
}
