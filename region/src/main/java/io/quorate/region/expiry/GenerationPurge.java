package io.quorate.region.expiry;

import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.FamilyRanges;
import io.quorate.region.layout.ExpiredPage;
import io.quorate.region.layout.VersionEngine;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One pass over the oldest generation of a store, region by region. It tells the engine where the
/// pass has left garbage outside that generation. For one thread.
final class GenerationPurge {
    private final VersionEngine engine;

    /// The version keys that are left of each region.
    private final Deque<KeyRange> remaining = new ArrayDeque<>();

    private final List<Purged> purged = new ArrayList<>();

    // Of the current region's pages so far.
    private @Nullable KeyRange keys;
    private long bytes;
    private long rowBytes;
    private long valueBytes;

    /// The user keys of a region that have records in the generation, and the size of those.
    record Purged(KeyRange keys, long bytes) {}

    /// @param regions the user keys of the store's regions. Later splits and merges do not matter
    GenerationPurge(VersionEngine engine, List<KeyRange> regions) {
        this.engine = engine;
        regions.forEach(region -> remaining.add(FamilyRanges.of(Family.WRITE, region)));
    }

    boolean isDone() {
        return remaining.isEmpty();
    }

    List<Purged> purged() {
        return purged;
    }

    /// Purges the next page, and returns the number of its records. A page that fails is repeated.
    int purgePage() {
        ExpiredPage page = engine.purgePage(remaining.getFirst());
        KeyRange region = remaining.removeFirst();
        KeyRange ofPage = page.keys();
        if (ofPage != null) {
            keys = keys == null ? ofPage : new KeyRange(keys.start(), ofPage.end());
        }
        bytes += page.bytes();
        rowBytes += page.rowBytes();
        valueBytes += page.valueBytes();
        if (page.resumeAt() != null) {
            remaining.addFirst(new KeyRange(page.resumeAt(), region.end()));
        } else if (keys != null) {
            endRegion(keys);
        }
        return page.records();
    }

    private void endRegion(KeyRange found) {
        engine.markReplaced(found, rowBytes);
        KeyRange values = FamilyRanges.of(Family.DEFAULT, found);
        if (valueBytes > 0 && values.end() != null) {
            engine.markGarbage(Family.DEFAULT, values.start(), values.end(), valueBytes);
        }
        purged.add(new Purged(found, bytes));
        keys = null;
        bytes = 0;
        rowBytes = 0;
        valueBytes = 0;
    }
}
