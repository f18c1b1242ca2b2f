package io.quorate.region;

import io.quorate.common.error.QuorateException;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.StorageEngine;
import io.quorate.region.replica.state.RegionRecords;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Which regions are younger than a store's data, by their ids. If the store has no trace of such a region, it never had a
/// replica of it, and so no vote or acknowledgement to forget.
final class StoreBirth {
    private static final Logger log = LoggerFactory.getLogger(StoreBirth.class);

    private final StorageEngine engine;

    /// Null until it is drawn.
    private volatile @Nullable RegionId newestBefore;

    /// Owned by the thread that calls [#drawIfUnknown].
    private long lossesSeen;

    StoreBirth(StorageEngine engine) {
        this.engine = engine;
        newestBefore = RegionRecords.storeBirth(engine);
    }

    boolean precedes(RegionId region) {
        RegionId before = newestBefore;
        return before != null && region.compareTo(before) > 0;
    }

    /// @param newest null if the store may have lost something, and counts as new
    void set(@Nullable RegionId newest) {
        EngineBatch batch = new EngineBatch();
        RegionRecords.putStoreBirth(batch, newest);
        engine.write(batch);
        engine.flush();
        newestBefore = newest;
    }

    /// A store that turns out to have lost something may have lost whole regions, so it counts as new again.
    ///
    /// @param losses how many replicas have turned out to lack what they acknowledged
    void drawIfUnknown(IntToLongFunction allocateIds, long losses) {
        if (losses > lossesSeen) {
            lossesSeen = losses;
            set(null);
        }
        if (newestBefore == null) {
            try {
                set(new RegionId(allocateIds.applyAsLong(1)));
            } catch (QuorateException noId) {
                log.info("the store's birth is noted later why={}", noId.message());
            }
        }
    }
}
