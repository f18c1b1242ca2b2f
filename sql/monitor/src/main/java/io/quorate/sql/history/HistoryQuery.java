package io.quorate.sql.history;

import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Network.Service;
import java.util.List;

/// Asks for the steps of a series that overlap a period, added up in longer steps.
///
/// @param stepMillis 0 for one step that covers the period
/// @param reader the role whose entries are wanted, or [Entry#ANY_ROLE] for those of all
record HistoryQuery(
        Series series, long sinceMillis, long untilMillis, long stepMillis, long reader) {
    static final int STEPS_MAX = 1_000;
    static final int REPLY_BYTES_MAX = 4 << 20;
    static final long TIMEOUT_NANOS = 3_000_000_000L;

    static final Service<HistoryQuery, Reply> SERVICE =
            new Service<>(
                    "history",
                    Codecs.versioned(1, HistoryQuery.class),
                    Codecs.versioned(1, Reply.class));

    /// @param isComplete false if the node could not read its files in time
    record Reply(List<Step> steps, boolean isComplete) {}

    boolean overlaps(long startMillis, long millis) {
        return startMillis < untilMillis && startMillis + millis > sinceMillis;
    }

    boolean admits(Entry entry) {
        return reader == Entry.ANY_ROLE
                || entry.owner() == Entry.ANY_ROLE
                || entry.owner() == reader;
    }

    long steps() {
        return stepMillis == 0
                ? 1
                : Math.max(1, Math.ceilDiv(untilMillis - sinceMillis, stepMillis));
    }

    /// The room for each step of an answer.
    long stepBytesMax() {
        return REPLY_BYTES_MAX / (steps() + 1);
    }
}
