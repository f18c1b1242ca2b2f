package io.quorate.tso.oracle;

/// A node's monotonic clock and the wall time at one moment.
public record ClockReading(long nanos, long wallMillis, Source source) {
    /// How far the wall time can be trusted.
    public enum Source {
        /// Too few other nodes were heard: it is this node's clock alone.
        LOCAL,

        /// The clocks disagree, but a majority of them has reached this time.
        DISPUTED,

        /// A majority of the clocks shows this time.
        MAJORITY
    }
}
