package io.quorate.tests.sim;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.LockRecord;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// Reads locks from the engines. A request for them would make the leaders log their decisions first.
public final class StoredLocks {
    private StoredLocks() {}

    /// The keys that are prewritten on their leaders, and have no commit record yet.
    public static List<ByteSlice> onLeaders(Cluster cluster) {
        List<ByteSlice> keys = new ArrayList<>();
        for (NodeId node : Cluster.NODES) {
            for (RegionLocation location : cluster.regionsOf(node).locate(KeyRange.ALL)) {
                if (node.equals(location.leader())) {
                    keys.addAll(on(cluster, node, location.region().range(), _ -> true));
                }
            }
        }
        return keys;
    }

    /// The keys in a range of one node that have a lock of a transaction older than `safePoint`.
    public static List<ByteSlice> olderThan(
            Timestamp safePoint, Cluster cluster, NodeId node, KeyRange range) {
        return on(
                cluster,
                node,
                range,
                record ->
                        LockRecord.decodeAll(record).stream()
                                .anyMatch(lock -> lock.start().isBefore(safePoint)));
    }

    private static List<ByteSlice> on(
            Cluster cluster, NodeId node, KeyRange range, Predicate<ByteSlice> isWanted) {
        List<ByteSlice> keys = new ArrayList<>();
        try (EngineSnapshot snapshot = cluster.engineOf(node).snapshot();
                EngineSnapshot.Cursor locks =
                        snapshot.cursor(Family.LOCK, range.start(), range.end())) {
            for (locks.seekToFirst(); locks.valid(); locks.next()) {
                if (isWanted.test(locks.value())) {
                    keys.add(locks.key());
                }
            }
        }
        return keys;
    }
}
