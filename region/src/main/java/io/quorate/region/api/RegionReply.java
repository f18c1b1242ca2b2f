package io.quorate.region.api;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Added;
import io.quorate.common.codec.Tag;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a region answers.
public sealed interface RegionReply permits RegionError, RegionReply.Answer {

    /// An answer to the request itself. `error` is null when it was done.
    sealed interface Answer extends RegionReply {
        @Nullable KeyError error();
    }

    /// One per key that was read, in order; null where there is no value.
    @Tag(1)
    record Values(@Nullable KeyError error, List<@Nullable ByteSlice> values) implements Answer {}

    /// Rows in the order asked for. `resumeAt` is null when the asked range is done; otherwise the scan
    /// goes on there (for a reverse scan: below it), in this region or, if the range reaches beyond
    /// it, in the next one.
    @Tag(2)
    record Rows(@Nullable KeyError error, List<KeyValue> rows, @Nullable ByteSlice resumeAt)
            implements Answer {}

    record KeyValue(ByteSlice key, ByteSlice value) {}

    /// What a program made of the rows before `resumeAt`, which is null when the asked range is done, as
    /// that of [Rows]. With an error there is no result.
    @Tag(10)
    record ProgramResult(@Nullable KeyError error, ByteSlice result, @Nullable ByteSlice resumeAt)
            implements Answer {}

    /// With an error, the page is empty and the rest is the whole query.
    @Tag(13)
    record Exported(@Nullable KeyError error, VersionQuery.Result result) implements Answer {}

    /// With an error, there is no page and the rest is the whole query.
    @Tag(15)
    record Pages(@Nullable KeyError error, ExportedPages pages) implements Answer {}

    /// `committedAt` is set after a one-phase commit, and after an async one that
    /// [the leader has decided][RegionCall#leaderDecides].
    @Tag(3)
    record Prewritten(
            @Nullable KeyError error, Timestamp minCommit, @Nullable Timestamp committedAt)
            implements Answer {}

    /// The newest committed values of the locked keys in order, if they were asked for.
    ///
    /// @param forUpdate what the locks were taken at; zero with an error
    /// @param dependencies the pending versions among the values; null if there are none
    @Tag(4)
    record Locked(
            @Nullable KeyError error,
            List<@Nullable ByteSlice> values,
            Timestamp forUpdate,
            @Added(1) @Nullable List<Dependency> dependencies)
            implements Answer {
        public Locked(
                @Nullable KeyError error, List<@Nullable ByteSlice> values, Timestamp forUpdate) {
            this(error, values, forUpdate, null);
        }

        public static Locked refused(KeyError error) {
            return new Locked(error, List.of(), Timestamp.ZERO);
        }
    }

    /// @param refused in key order
    @Tag(14)
    record Loaded(@Nullable KeyError error, List<KeyValue> refused) implements Answer {}

    @Tag(5)
    record Done(@Nullable KeyError error) implements Answer {}

    @Tag(6)
    record Status(@Nullable KeyError error, @Nullable TxnStatus status) implements Answer {}

    /// @param resumeAt null when all spans are validated; else where to go on, inside one of them
    @Tag(12)
    record Validated(@Nullable KeyError error, @Nullable ByteSlice resumeAt) implements Answer {}

    @Tag(7)
    record Locks(@Nullable KeyError error, List<LockInfo> locks) implements Answer {}

    /// @param settled how many locks were there
    /// @param resumeAt null when none is left in the asked range; else where to go on
    @Tag(11)
    record Resolved(@Nullable KeyError error, long settled, @Nullable ByteSlice resumeAt)
            implements Answer {}

    /// @param garbage how many records were written since the last sweep that saw them all, or zero if
    ///     they are not worth another one yet
    /// @param collected the safe point of the last sweep
    /// @param end where the region ends; null if it is the last one
    @Tag(9)
    record Collected(
            @Nullable KeyError error, long garbage, Timestamp collected, @Nullable ByteSlice end)
            implements Answer {}

    @Tag(8)
    record Split(@Nullable KeyError error, List<RegionDescriptor> regions) implements Answer {}
}
