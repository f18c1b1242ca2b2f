package io.quorate.sql.history;

import io.quorate.common.bytes.ByteSlice;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The details of the statements in one file, so that each is stored once. A stored entry without a
/// detail has that of the last earlier entry with its key. For one thread.
///
/// A file has some extra room, which its steps use up where their own is short. It holds the texts
/// of the many statements that are new in a file's first step.
final class StatementTexts {
    /// A writer forgets the details beyond this size, and then stores them again.
    private static final long KNOWN_BYTES_MAX = 1 << 20;

    private final Map<ByteSlice, ByteSlice> details = new HashMap<>();
    private long knownBytes;
    private long usedExtraBytes;

    /// Returns the extra room of a file whose steps have this length.
    static long extraBytesMax(long stepMillis) {
        if (stepMillis == Step.SHORTEST_MILLIS) {
            return 1 << 20;
        }
        return stepMillis < HistoryFiles.HOUR_MILLIS ? 64 << 10 : 16 << 10;
    }

    /// Returns the next step of the file as it is to be stored.
    Step pack(Step step) {
        if (knownBytes > KNOWN_BYTES_MAX) {
            details.clear();
            knownBytes = 0;
        }
        long room =
                Series.STATEMENTS.stepBytesMax()
                        + Math.max(0, extraBytesMax(step.millis()) - usedExtraBytes);
        List<Entry> kept = StatementSeries.fit(step.entries(), room, each -> stored(each).bytes());
        Step packed = step.withEntries(kept.stream().map(this::stored).toList());
        note(packed);
        return packed;
    }

    private Entry stored(Entry entry) {
        return entry.detail().equals(details.get(entry.key()))
                ? entry.withDetail(ByteSlice.EMPTY)
                : entry;
    }

    /// Takes the details of the file's next stored step.
    void note(Step stored) {
        usedExtraBytes += Math.max(0, stored.bytes() - Series.STATEMENTS.stepBytesMax());
        for (Entry entry : stored.entries()) {
            if (!entry.detail().isEmpty()) {
                Entry copy = entry.detached();
                if (details.put(copy.key(), copy.detail()) == null) {
                    knownBytes += copy.bytes();
                }
            }
        }
    }

    /// Returns the step that was noted last, with all details. An entry whose detail was in a
    /// damaged step counts for the rest.
    Step unpack(Step stored) {
        return stored.withEntries(stored.entries().stream().map(this::withDetail).toList());
    }

    private Entry withDetail(Entry entry) {
        ByteSlice detail = details.get(entry.key());
        return detail == null ? StatementSeries.restOfAll(entry) : entry.withDetail(detail);
    }
}
