package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.BulkLoad;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;

/// A bulk load that sorts the records of WRITE into the two sections, each with files of its own.
final class SectionLoad implements BulkLoad {
    private final BulkLoad newest;
    private final BulkLoad others;
    private final boolean separates;
    private final Runnable onClose;

    /// The version prefix of the last key that went to the newest section.
    private ByteSlice prefix = ByteSlice.EMPTY;

    /// @param separates false to load everything into the history, as earlier releases read it
    SectionLoad(StorageEngine stored, boolean separates, Runnable onClose) {
        this.separates = separates;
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
        boolean isNewest =
                separates
                        && family == Family.WRITE
                        && WriteRecord.isChange(value)
                        && !VersionKey.isOf(key, prefix);
        if (isNewest) {
            prefix = VersionKey.prefixOf(key);
            newest.put(
                    family,
                    NewestSection.key(VersionKey.userKeyOf(prefix)),
                    NewestSection.entry(VersionKey.timestamp(key), value));
        }
        if (!isNewest || WriteRecord.isDeletion(value)) {
            others.put(family, key, value);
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
