package io.quorate.sql.monitor;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.OwnCodec;

/// The executions of one normalized statement.
///
/// @param plan a recent one, without constants; empty if there is none
/// @param execution of those that succeeded
/// @param rows returned or changed
/// @param roundTrips between nodes, of those that succeeded
/// @param work of all executions; [StatementWire.Reply] carries it
@OwnCodec
public record StatementTotals(
        StatementKey key,
        String query,
        String plan,
        Timing planning,
        Timing execution,
        long rows,
        long errors,
        long roundTrips,
        Work work) {
    static final Codec<StatementTotals> CODEC =
            Codecs.record(StatementTotals.class).without("work", Work.NONE);

    /// @param commitNanos with replication and the disk
    public record Work(
            long lockNanos, long readNanos, long commitNanos, long keysRead, long restarts) {
        static final Work NONE = new Work(0, 0, 0, 0, 0);

        Work plus(Work other) {
            return new Work(
                    lockNanos + other.lockNanos,
                    readNanos + other.readNanos,
                    commitNanos + other.commitNanos,
                    keysRead + other.keysRead,
                    restarts + other.restarts);
        }
    }

    StatementTotals with(Work newWork) {
        return new StatementTotals(
                key, query, plan, planning, execution, rows, errors, roundTrips, newWork);
    }

    /// With the executions on another node.
    StatementTotals plus(StatementTotals other) {
        return new StatementTotals(
                key,
                query,
                plan.isEmpty() ? other.plan : plan,
                planning.plus(other.planning),
                execution.plus(other.execution),
                rows + other.rows,
                errors + other.errors,
                roundTrips + other.roundTrips,
                work.plus(other.work));
    }
}
