package io.quorate.region.skip;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.tso.api.Timestamp;

/// User keys from `from` to `to` (exclusive) among which no change is newer than `since`, and a read at or after
/// `since` finds no row. A span of locks holds nothing at all.
final class Span {
    private static final int OWN_BYTES = 160;

    final ByteSlice from;
    final ByteSlice to;
    final Timestamp since;

    /// The least `since` of the spans that were merged into this one.
    final Timestamp oldest;

    /// The number of the last read that used it. Written without a lock: it only guides eviction.
    long used;

    Span(ByteSlice from, ByteSlice to, Timestamp since, Timestamp oldest, long used) {
        this.from = from;
        this.to = to;
        this.since = since;
        this.oldest = oldest;
        this.used = used;
    }

    boolean isDeadAt(Timestamp read) {
        return !since.isAfter(read);
    }

    boolean adjoins(Span next) {
        return to.equals(next.from);
    }

    Span part(ByteSlice start, ByteSlice end) {
        return new Span(start, end, since, oldest, used);
    }

    Span mergedWith(Span next) {
        return new Span(
                from,
                next.to,
                Timestamp.max(since, next.since),
                Timestamp.min(oldest, next.oldest),
                Math.max(used, next.used));
    }

    long bytes() {
        return (long) OWN_BYTES + from.length() + to.length();
    }
}
