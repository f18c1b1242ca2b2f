package io.quorate.sql.feed.slot;

import io.quorate.common.codec.Fixed;
import org.jspecify.annotations.Nullable;

/// What a slot has delivered, and its consumer's last status update.
///
/// @param bytes of the `pgoutput` messages
/// @param feedback null unless the latest stream has had one
public record SlotStatistics(long transactions, long bytes, @Nullable Feedback feedback) {
    public static final SlotStatistics NONE = new SlotStatistics(0, 0, null);

    /// @param replyMicros when it arrived, since 2000
    public record Feedback(@Fixed long written, @Fixed long applied, @Fixed long replyMicros) {}

    /// Adds the counts of a later report, and takes its feedback.
    SlotStatistics plus(SlotStatistics later) {
        return new SlotStatistics(
                transactions + later.transactions, bytes + later.bytes, later.feedback);
    }
}
