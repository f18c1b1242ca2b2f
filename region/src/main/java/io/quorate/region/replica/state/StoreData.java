package io.quorate.region.replica.state;

import io.quorate.region.cache.ColumnCache;
import io.quorate.region.cache.RowCache;
import io.quorate.region.layout.VersionEngine;
import io.quorate.region.mvcc.RecordTimes;
import io.quorate.region.replica.concurrency.InstallBarrier;

/// The engine of a store, with the bookkeeping and the caches that its state machines share.
///
/// @param ranges which replica owns which keys
/// @param merged removes the replicas of regions that were merged away
/// @param installs keeps the expiry of history away from snapshots that are being installed
public record StoreData(
        VersionEngine engine,
        StoreRanges ranges,
        MergedReplicas merged,
        ColumnCache columnCache,
        RowCache rowCache,
        InstallBarrier installs,
        RecordTimes.Table recordTimes) {}
