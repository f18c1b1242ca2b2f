package io.quorate.sql.integrity;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.txn.api.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Point reads, sent in batches that are bounded in keys and in bytes.
final class Lookups {
    private static final int KEYS_MAX = 256;
    private static final long BYTES_MAX = 4L << 20;

    private record Lookup(ByteSlice key, Consumer<@Nullable ByteSlice> verifier) {}

    private final Transaction transaction;
    private final List<Lookup> pending = new ArrayList<>();
    private long bytes;

    Lookups(Transaction transaction) {
        this.transaction = transaction;
    }

    /// @param retainedBytes about how much `verifier` keeps alive
    /// @param verifier gets the key's value, or null, at the latest in [#flush]
    void add(ByteSlice key, long retainedBytes, Consumer<@Nullable ByteSlice> verifier) {
        pending.add(new Lookup(key, verifier));
        bytes += key.length() + retainedBytes;
        if (pending.size() >= KEYS_MAX || bytes >= BYTES_MAX) {
            flush();
        }
    }

    void flush() {
        if (pending.isEmpty()) {
            return;
        }
        Map<ByteSlice, ByteSlice> values =
                transaction.getAll(pending.stream().map(Lookup::key).distinct().toList());
        pending.forEach(lookup -> lookup.verifier().accept(values.get(lookup.key())));
        pending.clear();
        bytes = 0;
    }
}
