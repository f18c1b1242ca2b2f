package io.quorate.region.replica;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.VersionKey;
import io.quorate.region.layout.VersionEngine;
import io.quorate.region.mvcc.GarbageScan;
import io.quorate.region.split.RegionSize;
import java.util.EnumMap;
import java.util.Map;

/// Where one sweep deleted records, so that the engine can free their space.
final class SweptKeys {
    /// Version records are compacted once this part of them is deleted. Long values always are: one may outweigh
    /// thousands of records.
    private static final int DELETED_SHARE = 4;

    private final Map<Family, Bounds> deleted = new EnumMap<>(Family.class);
    private long records;
    private long deletes;
    private long replacedBytes;
    private long keyBytes;

    /// Both inclusive.
    private record Bounds(ByteSlice first, ByteSlice last) {
        Bounds with(Bounds other) {
            return new Bounds(
                    other.first.compareTo(first) < 0 ? other.first : first,
                    other.last.compareTo(last) > 0 ? other.last : last);
        }
    }

    void add(GarbageScan.Page page) {
        records += page.records();
        replacedBytes += page.replacedBytes();
        for (EngineBatch.Write delete : page.garbage().writes()) {
            deletes++;
            keyBytes += delete.key().length();
            deleted.merge(delete.family(), new Bounds(delete.key(), delete.key()), Bounds::with);
        }
    }

    /// The sizes of values in DEFAULT are unknown.
    void subtractFrom(RegionSize size) {
        if (deleted.containsKey(Family.DEFAULT)) {
            size.invalidate();
        } else {
            size.shrank(Math.max(keyBytes, replacedBytes));
        }
    }

    void markIn(VersionEngine engine) {
        deleted.forEach((family, bounds) -> {
            if (family == Family.WRITE) {
                engine.markReplaced(
                        new KeyRange(
                                VersionKey.userKey(bounds.first()),
                                VersionKey.userKey(bounds.last()).successor()),
                        replacedBytes);
            }
            if (family == Family.DEFAULT || deletes * DELETED_SHARE >= records) {
                engine.markGarbage(family, bounds.first(), bounds.last().successor());
            }
        });
    }
}
