package io.quorate.sql.integrity;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.exec.scan.KeyReader;
import io.quorate.txn.internal.StatementAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Point reads, sent in batches that are bounded in keys and in bytes.
final class Lookups {
    private static final int KEYS_MAX = 256;
    private static final long BYTES_MAX = 4L << 20;

    private record Lookup(ByteSlice key, Consumer<@Nullable ByteSlice> verifier) {}

    private final KeyReader reader;
    private final List<Lookup> pending = new ArrayList<>();
    private long bytes;

    Lookups(StatementAccess statement) {
        this.reader = new KeyReader(statement);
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
        reader.start(pending.stream().map(Lookup::key).toList());
        KeyValue found = reader.next();
        for (Lookup lookup : pending) {
            if (found != null && found.key().equals(lookup.key())) {
                lookup.verifier().accept(found.value());
                found = reader.next();
            } else {
                lookup.verifier().accept(null);
            }
        }
        pending.clear();
        bytes = 0;
    }
}
