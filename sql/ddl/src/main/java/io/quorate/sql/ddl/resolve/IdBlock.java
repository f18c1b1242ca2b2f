package io.quorate.sql.ddl.resolve;

import io.quorate.tso.api.ClusterMeta;
import java.util.function.LongSupplier;

/// The ids of one statement. Each request to the oracle is a round trip, so it asks once for all that it expects to
/// need, and then for one at a time.
public final class IdBlock implements LongSupplier {
    private final ClusterMeta meta;
    private int expected;
    private long next;
    private long end;

    public IdBlock(ClusterMeta meta, int expected) {
        this.meta = meta;
        this.expected = expected;
    }

    @Override
    public long getAsLong() {
        if (next == end) {
            next = meta.allocateIds(expected);
            end = next + expected;
            expected = 1;
        }
        return next++;
    }
}
