package io.quorate.region.api;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.RegionClient.SendResult;
import java.util.function.Supplier;

/// Work on one region, whose first call may travel with those of other tasks; see [RegionClient#callAll].
public interface RegionTask<T> {
    /// A key of the region.
    ByteSlice key();

    /// About the size of the first call. Its reply must be small.
    long bytes();

    /// The first call. It must not wait for locks.
    RegionCall call(RegionHeader header);

    /// Does the task, with any further calls that it takes.
    ///
    /// @param first gives the result of the first call, as [RegionClient#call] does. It must be asked, once: the call may have
    ///     run already
    T run(Supplier<SendResult> first);

    /// Whether the caller has lost interest. The first call is then not sent, or not tried again, as if its time were up.
    default boolean isGivenUp() {
        return false;
    }

    /// Whether [#run] returns without waiting after this answer, and so needs no thread of its own.
    default boolean endsWith(RegionReply.Answer answer) {
        return answer.error() == null;
    }
}
