package io.quorate.sql.exec.distributed;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionLocation;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.exec.distributed.StagedQuery.Share;
import io.quorate.txn.internal.KeyDivision;
import io.quorate.txn.internal.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Divides a table among the tasks of the nodes that read its regions.
final class TableShares {
    static final int TASKS_PER_NODE = 2;

    private TableShares() {}

    /// @param isSpread whether the regions' scan replicas read them, instead of their leaders
    /// @param reader finds where a region's rows lie, to divide a table of few regions evenly; null if that does not pay
    static List<Share> of(
            KeyRange table, RegionClient client, boolean isSpread, @Nullable Transaction reader) {
        List<RegionLocation> regions = client.locationsOf(table);
        Map<NodeId, List<KeyRange>> byNode = new TreeMap<>();
        for (RegionLocation location : regions) {
            NodeId home = isSpread ? client.scanReplicaOf(location) : location.leader();
            KeyRange range = location.region().range().intersect(table);
            byNode.computeIfAbsent(
                            home == null ? location.region().replicas().getFirst() : home,
                            _ -> new ArrayList<>())
                    .addAll(
                            reader != null && regions.size() <= TASKS_PER_NODE
                                    ? divided(range, reader)
                                    : List.of(range));
        }
        List<Share> shares = new ArrayList<>();
        byNode.forEach((node, ranges) -> {
            int count = Math.min(TASKS_PER_NODE, ranges.size());
            for (int task = 0; task < count; task++) {
                // In turn, so that each task has a part of every divided region, however unequal
                // those are.
                List<KeyRange> own = new ArrayList<>();
                for (int i = task; i < ranges.size(); i += count) {
                    own.add(ranges.get(i));
                }
                shares.add(new Share(own, node, isSpread));
            }
        });
        return shares;
    }

    private static List<KeyRange> divided(KeyRange range, Transaction reader) {
        ByteSlice first = endOf(range, false, reader);
        ByteSlice last = first == null ? null : endOf(range, true, reader);
        if (first == null || last == null) {
            return List.of(range);
        }
        List<KeyRange> parts =
                new ArrayList<>(
                        KeyDivision.divide(new KeyRange(first, range.end()), last, TASKS_PER_NODE));
        parts.set(0, new KeyRange(range.start(), parts.getFirst().end()));
        return parts;
    }

    private static @Nullable ByteSlice endOf(KeyRange range, boolean reverse, Transaction reader) {
        try (Transaction.RowCursor rows = reader.statement().scan(range, reverse, 1)) {
            KeyValue row = rows.next();
            return row == null ? null : row.key();
        }
    }
}
