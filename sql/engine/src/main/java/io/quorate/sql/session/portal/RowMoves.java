package io.quorate.sql.session.portal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.memory.MemoryAccount;
import io.quorate.common.memory.MemoryAccount.Reservation;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A log of the rows that a transaction deletes or gives another key while an updatable cursor is open. WHERE CURRENT OF
/// follows its row through it. A full log starts anew, so that no write fails for it.
public final class RowMoves {
    private static final int EVENT_BYTES = 160;

    private final Reservation memory;
    private final long bytesMax;
    private final Deque<Event> byTime = new ArrayDeque<>(0);
    private final NavigableSet<Event> byKey =
            new TreeSet<>(Comparator.comparing(Event::key).thenComparingLong(Event::time));

    private int cursors;
    private long now;
    private long completeSince;

    /// A move is two events, since a statement may free all old keys before it takes the new ones.
    ///
    /// @param newKey null when the row leaves `key`
    private record Event(ByteSlice key, long time, @Nullable ByteSlice newKey) {
        long bytes() {
            return EVENT_BYTES + key.length() + (newKey == null ? 0L : newKey.length());
        }
    }

    RowMoves(MemoryAccount account) {
        memory = account.open("the moves of rows under cursors");
        bytesMax = account.bytesMax() / 8;
    }

    /// See [io.quorate.sql.function.CallContext#noteRowMove].
    public void add(ByteSlice key, @Nullable ByteSlice newKey) {
        if (!isWatched()) {
            return;
        }
        Event event = new Event(copy(key), now++, newKey == null ? null : copy(newKey));
        long bytes = memory.bytes() + event.bytes();
        if (bytes > bytesMax || !memory.tryResize(bytes)) {
            rollbackTo(0);
            completeSince = now;
            return;
        }
        byTime.add(event);
        byKey.add(event);
    }

    public boolean isWatched() {
        return cursors > 0;
    }

    void watch() {
        cursors++;
    }

    void unwatch() {
        if (--cursors == 0) {
            rollbackTo(0);
        }
    }

    long now() {
        return now;
    }

    void rollbackTo(long time) {
        while (!byTime.isEmpty() && byTime.getLast().time() >= time) {
            Event event = byTime.removeLast();
            byKey.remove(event);
            memory.force(memory.bytes() - event.bytes());
        }
    }

    boolean isCompleteSince(long time) {
        return completeSince <= time;
    }

    /// The present key of the row that had `key` at that time. Null if it was deleted.
    @Nullable ByteSlice follow(ByteSlice key, long time) {
        ByteSlice current = key;
        for (Event left = next(key, time, true); left != null; ) {
            Event arrived = next(current, left.time() + 1, false);
            if (arrived == null || arrived.newKey() == null) {
                return null;
            }
            current = arrived.newKey();
            left = next(current, arrived.time(), true);
        }
        return current;
    }

    private @Nullable Event next(ByteSlice key, long time, boolean onlyLeaving) {
        for (Event event :
                byKey.subSet(new Event(key, time, null), new Event(key, Long.MAX_VALUE, null))) {
            if (!onlyLeaving || event.newKey() == null) {
                return event;
            }
        }
        return null;
    }

    /// A key may be a slice of a large page.
    private static ByteSlice copy(ByteSlice key) {
        return ByteSlice.wrap(key.toByteArray());
    }
}
