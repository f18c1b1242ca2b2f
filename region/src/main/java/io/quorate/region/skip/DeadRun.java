package io.quorate.region.skip;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.tso.api.Timestamp;
import org.jspecify.annotations.Nullable;

/// What a scan has crossed since its last row. It becomes a span if crossing it cost enough.
final class DeadRun {
    /// In dead keys stepped over.
    static final int COST_MIN = 16;

    /// A longer run becomes several spans. Concurrent scans can use the first ones early, and those stay if the reader is disabled.
    private static final int COST_MAX = 4_096;

    private final Layout layout;
    private final boolean reverse;
    private final DeadSpans.Reader reader;

    /// Where it begins in the scan's direction; null while it is empty.
    private @Nullable ByteSlice near;

    private ByteSlice far = ByteSlice.EMPTY;
    private Timestamp since = Timestamp.ZERO;
    private long cost;

    DeadRun(Layout layout, boolean reverse, DeadSpans.Reader reader) {
        this.layout = layout;
        this.reverse = reverse;
        this.reader = reader;
    }

    /// @param newest no record between the two edges is newer
    void extend(ByteSlice nearEdge, ByteSlice farEdge, Timestamp newest, int costOfPart) {
        if (near == null) {
            near = nearEdge;
        }
        far = farEdge;
        since = Timestamp.max(since, newest);
        cost += costOfPart;
        if (cost >= COST_MAX) {
            end();
            near = farEdge;
        }
    }

    void end() {
        ByteSlice start = near;
        if (start == null) {
            return;
        }
        ByteSlice from = reverse ? far : start;
        ByteSlice to = reverse ? start : far;
        if (cost >= COST_MIN && from.compareTo(to) < 0) {
            reader.add(layout, from, to, since);
        }
        near = null;
        since = Timestamp.ZERO;
        cost = 0;
    }
}
