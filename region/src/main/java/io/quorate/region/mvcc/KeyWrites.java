package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch.Write;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.Version;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The writes of one batch to one user key. Their records are decoded once, since every command on
/// a hot key searches all its pending entries several times. For any thread.
public final class KeyWrites {
    static final KeyWrites NONE = new KeyWrites(List.of());

    private final List<Write> writes;
    private volatile @Nullable List<Version> versions;

    KeyWrites(List<Write> writes) {
        this.writes = writes;
    }

    /// Returns the writes to all families, in their order.
    public List<Write> all() {
        return writes;
    }

    /// Returns the commit and rollback records, in their order.
    List<Version> versions() {
        List<Version> decoded = versions;
        if (decoded == null) {
            decoded = new ArrayList<>(1);
            for (Write write : writes) {
                ByteSlice record = write.value();
                if (write.family() == Family.WRITE && record != null) {
                    decoded.add(
                            new Version(
                                    VersionKey.timestamp(write.key()), WriteRecord.decode(record)));
                }
            }
            versions = decoded;
        }
        return decoded;
    }
}
