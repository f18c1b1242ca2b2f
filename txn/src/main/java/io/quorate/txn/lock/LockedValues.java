package io.quorate.txn.lock;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Clock;
import io.quorate.region.api.HeldLock;
import io.quorate.region.api.RowLock;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// Caches the committed values of the rows that a transaction's last locking queries returned, so that an UPDATE or DELETE
/// of such a row needs no request.
///
/// A value is valid while the transaction holds the same lock. A lock that is released, and taken again after another
/// transaction's write, has a later timestamp. A lock that is lost with its leader fails the commit.
public final class LockedValues {
    private static final int ROWS_MAX = 8;
    private static final int ROW_BYTES_MAX = 8 << 10;

    /// Well below the time of a failover and a lock's time to live, so that the statement itself notices those losses.
    private static final long AGE_NANOS_MAX = 100_000_000;

    private final Clock clock;
    private final SequencedMap<ByteSlice, Row> rows = new LinkedHashMap<>();

    private record Row(HeldLock lock, ByteSlice value, long readNanos) {}

    public LockedValues(Clock clock) {
        this.clock = clock;
    }

    public void put(ByteSlice key, HeldLock lock, ByteSlice value) {
        if (lock.mode().covers(RowLock.NO_KEY_UPDATE)
                && key.length() + value.length() <= ROW_BYTES_MAX) {
            rows.putLast(key, new Row(lock, value, clock.nanos()));
            if (rows.size() > ROWS_MAX) {
                rows.pollFirstEntry();
            }
        }
    }

    /// Removes a row, and returns its value if it was read under the lock that is held now, and that covers the mode.
    public @Nullable ByteSlice take(ByteSlice key, @Nullable HeldLock held, RowLock mode) {
        Row row = rows.isEmpty() ? null : rows.remove(key);
        return row != null
                        && row.lock().equals(held)
                        && row.lock().mode().covers(mode)
                        && clock.nanos() - row.readNanos() < AGE_NANOS_MAX
                ? row.value()
                : null;
    }
}
