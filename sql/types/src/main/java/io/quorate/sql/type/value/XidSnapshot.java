package io.quorate.sql.type.value;

import io.quorate.sql.type.SnapshotTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedValue;
import io.quorate.sql.type.ValueSize;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/// A value of `pg_snapshot` or `txid_snapshot`. Transaction ids are unsigned.
///
/// @param xmin all earlier transactions have ended
/// @param xmax neither this transaction nor a later one has ended
/// @param running the ids in between that have not ended, ascending
public record XidSnapshot(long xmin, long xmax, List<Long> running)
        implements TypedValue, ValueSize.Sized {
    private static final int BYTES_PER_ID = 32;

    public boolean isVisible(long id) {
        return Long.compareUnsigned(id, xmax) < 0
                && Collections.binarySearch(running, id, Long::compareUnsigned) < 0;
    }

    @Override
    public SqlType type() {
        return SnapshotTypes.PG_SNAPSHOT;
    }

    @Override
    public long heapBytes() {
        return BYTES_PER_ID * (2L + running.size());
    }

    /// Reserves the memory for a value that is being read.
    static void reserve(long ids) {
        ValueSize.check(BYTES_PER_ID * ids);
    }

    @Override
    public String toString() {
        return running.stream()
                .map(Long::toUnsignedString)
                .collect(
                        Collectors.joining(
                                ",",
                                Long.toUnsignedString(xmin)
                                        + ":"
                                        + Long.toUnsignedString(xmax)
                                        + ":",
                                ""));
    }
}
