package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.BulkLoad;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.tso.api.Timestamp;

/// A bulk load that sorts the records of WRITE into the two sections, each with files of its own.
final class SectionLoad implements BulkLoad {
    private final BulkLoad newest;
    private final BulkLoad others;

    private final Generation generation;
    private final Runnable onClose;

    /// The version prefix of the last key that went to the newest section.
    private ByteSlice prefix = ByteSlice.EMPTY;

    /// The timestamp of that key's last change so far, which has replaced the next one.
    private Timestamp lastChange = Timestamp.ZERO;

    /// @param generation takes the history, and stays open until the load is closed
    SectionLoad(StorageEngine stored, Generation generation, Runnable onClose) {
        this.generation = generation;

        this.onClose = onClose;
        newest = stored.bulkLoad();
        try {
            others = stored.bulkLoad();
        } catch (RuntimeException e) {
            newest.close();
            throw e;
        }
    }

    @Override
    public void put(Family family, ByteSlice key, ByteSlice value) {
        if (family != Family.WRITE) {
            others.put(family, key, value);
            return;
        }
        boolean isChange = WriteRecord.isChange(value);
        boolean isNewest = isChange && !VersionKey.isOf(key, prefix);
        if (isNewest) {
            prefix = VersionKey.prefixOf(key);
            lastChange = Timestamp.ZERO;
            newest.put(
                    family,
                    NewestSection.key(VersionKey.userKeyOf(prefix)),
                    NewestSection.entry(VersionKey.timestamp(key), value));
        }
        if (!isNewest || WriteRecord.isDeletion(value)) {
            others.put(
                    family,
                    generation.storedKey(key),
                    generation.storedValue(value, isChange ? lastChange : Timestamp.ZERO));
        }
        if (isChange) {
            lastChange = VersionKey.timestamp(key);
        }
    }

    @Override
    public void finish() {
        others.finish();
        newest.finish();
    }

    @Override
    public void close() {
        others.close();
        newest.close();
        onClose.run();
    }
}
