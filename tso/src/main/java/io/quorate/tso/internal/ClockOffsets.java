package io.quorate.tso.internal;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Milliseconds by which a node is ahead of the cluster's wall time, which is the median of the
/// nodes' clocks; negative if it is behind.
///
/// @param oracleMillis null unless the node leads the oracle
public record ClockOffsets(long clockMillis, @Nullable Long oracleMillis) {
    /// Well above what a change of leader usually adds.
    public static final long ORACLE_MILLIS_MAX = 60_000;

    /// The faults that make the cluster degraded.
    public List<String> problems() {
        return oracleMillis == null || Math.abs(oracleMillis) <= ORACLE_MILLIS_MAX
                ? List.of()
                : List.of(
                        "the timestamp oracle is %s s %s the clocks"
                                .formatted(
                                        Math.abs(oracleMillis) / 1_000,
                                        oracleMillis > 0 ? "ahead of" : "behind"));
    }
}
