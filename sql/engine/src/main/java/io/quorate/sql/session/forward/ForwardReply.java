package io.quorate.sql.session.forward;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Added;
import io.quorate.region.api.RegionLocation;
import io.quorate.sql.catalog.statistics.UsageTally;
import io.quorate.sql.exec.NestedTables.Lock;
import io.quorate.sql.plan.explain.PlanReport;
import io.quorate.sql.sequence.SequenceCache.Values;
import io.quorate.sql.session.plancache.PlanChoice.CustomRuns;
import io.quorate.sql.session.runner.SequenceState;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What came of a [ForwardRequest].
///
/// @param results of the statements that succeeded, which are the first ones
/// @param delta of the leaf; null if there was none
/// @param sequences what those statements have changed, with the values that the next one drew
/// @param used the sequence values that those statements used
/// @param hiddenRows the next number for a row without a primary key; 0 if they numbered none
/// @param timestamp of a leaf, the last that its node drew, which only release 0.4.0 reads; of a whole transaction, a spare one;
///     zero for none
/// @param isMisplaced whether the routines of the first statement used keys that the node does not lead
/// @param tableLocks those that the statements of a leaf took; null if its root is to keep all that it took for them
/// @param correction of the request's route; null if that is right
/// @param usage the counts of the statements that succeeded; null for none
/// @param effects null unless it answers a routine run
public record ForwardReply(
        List<Result> results,
        Ending ending,
        @Nullable ByteSlice delta,
        SequenceState sequences,
        List<Values> used,
        int hiddenRows,
        Timestamp timestamp,
        boolean isMisplaced,
        @Nullable List<Lock> tableLocks,
        @Added(1) @Nullable RegionLocation correction,
        @Added(2) @Nullable List<UsageTally.Count> usage,
        @Added(3) RoutineWire.@Nullable Effects effects) {
    /// Nothing has happened.
    public static ForwardReply refusing(ForwardRequest request, Ending ending) {
        return new ForwardReply(
                List.of(),
                ending,
                null,
                request.sequences(),
                List.of(),
                0,
                Timestamp.ZERO,
                false,
                null,
                null,
                null,
                null);
    }

    /// Null unless a routine run has ended in an error for the client.
    RoutineWire.@Nullable Failure failure() {
        return effects == null ? null : effects.failure();
    }

    /// Counts the statements, once the gateway has accepted their results.
    void addUsageTo(UsageTally tally) {
        if (usage != null) {
            tally.addAll(usage);
        }
    }

    /// The sequence values that the session has if it runs all statements again.
    List<Values> allDrawn() {
        return Stream.concat(used.stream(), sequences.drawn().stream()).toList();
    }

    /// @param rows as [RowBytes] writes them
    /// @param checks that a leaf has deferred
    /// @param changes that a leaf has made to published tables
    /// @param customRuns this run, if it had a custom plan
    public record Result(
            long affectedRows,
            int rowCount,
            ByteSlice rows,
            ByteSlice checks,
            ByteSlice changes,
            CustomRuns customRuns,
            @Nullable PlanReport report) {}

    /// Why there are no further results. Numbered by position on the wire.
    public enum Ending {
        /// All have run, or as many as fit into one request.
        DONE,
        /// The whole transaction has written and committed.
        COMMITTED,
        /// The next statement met an error, a lock or another schema.
        FAILED,
        /// The next statement needs its session, or is too large.
        UNSUITED,
        /// The optimistic change of one row lost it to another transaction.
        CONFLICT,
        /// The outcome of the commit is not known.
        UNKNOWN
    }
}
