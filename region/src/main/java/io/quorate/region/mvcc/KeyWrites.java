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

    /// A PUT or DELETE, with its encoded record.
    record Change(Version version, ByteSlice encoded) {}

    private record Decoded(List<Version> versions, List<Change> changes) {}

    private final List<Write> writes;
    private volatile @Nullable Decoded decoded;

    KeyWrites(List<Write> writes) {
        this.writes = writes;
    }

    /// Returns the writes to all families, in their order.
    public List<Write> all() {
        return writes;
    }

    /// Returns the commit and rollback records, in their order.
    List<Version> versions() {
        return decoded().versions();
    }

    /// Returns the records that change the value, in their order.
    List<Change> changes() {
        return decoded().changes();
    }

    private Decoded decoded() {
        Decoded records = decoded;
        if (records == null) {
            records = new Decoded(new ArrayList<>(1), new ArrayList<>(1));
            for (Write write : writes) {
                ByteSlice record = write.value();
                if (write.family() == Family.WRITE && record != null) {
                    Version version =
                            new Version(
                                    VersionKey.timestamp(write.key()), WriteRecord.decode(record));
                    records.versions().add(version);
                    if (WriteRecord.isChange(record)) {
                        records.changes().add(new Change(version, record));
                    }
                }
            }
            decoded = records;
        }
        return records;
    }
}
