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
    private final Map<Family, Bounds> deleted = new EnumMap<>(Family.class);
    private GarbageScan.Sizes sizes = GarbageScan.Sizes.NONE;

    /// Both inclusive.
    private record Bounds(ByteSlice first, ByteSlice last) {
        Bounds with(Bounds other) {
            return new Bounds(
                    other.first.compareTo(first) < 0 ? other.first : first,
                    other.last.compareTo(last) > 0 ? other.last : last);
        }
    }

    void add(GarbageScan.Page page) {
        sizes = sizes.plus(page.sizes());
        for (EngineBatch.Write delete : page.garbage().writes()) {
            deleted.merge(delete.family(), new Bounds(delete.key(), delete.key()), Bounds::with);
        }
    }

    void subtractFrom(RegionSize size) {
        size.shrank(sizes.history() + sizes.values());
    }

    void markIn(VersionEngine engine) {
        deleted.forEach((family, bounds) -> {
            if (family == Family.WRITE) {
                engine.markReplaced(
                        new KeyRange(
                                VersionKey.userKey(bounds.first()),
                                VersionKey.userKey(bounds.last()).successor()),
                        sizes.newest());
            }
            long bytes = family == Family.WRITE ? sizes.history() : sizes.values();
            engine.markGarbage(family, bounds.first(), bounds.last().successor(), bytes);
        });
    }
}
