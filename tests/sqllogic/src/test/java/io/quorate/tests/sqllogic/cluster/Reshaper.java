package io.quorate.tests.sqllogic.cluster;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionHeader;
import io.quorate.region.api.RegionId;
import io.quorate.region.api.RegionRequest;
import io.quorate.sql.row.Keys;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/// Splits regions and moves their leaders just before a request reaches them, so in the middle of scans and
/// commits. It works on keys, which covers secondary indexes, temporary tables and uncommitted DDL alike.
///
/// The seed fixes the choices, but not which of several concurrent requests gets which.
final class Reshaper {
    private static final long TIMEOUT_NANOS = 10_000_000_000L;
    private static final int SPLITS_PER_INDEX_MAX = 3;
    private static final int REQUESTS_PER_SPLIT = 4;
    private static final int REQUESTS_PER_MOVE = 400;

    private final RegionClient regions;
    private final Random random;
    private final Map<ByteSlice, Integer> splitsByIndex = new ConcurrentHashMap<>();

    /// Far above the ids that the cluster allocates.
    private final AtomicLong nextRegion = new AtomicLong(1L << 30);

    private final AtomicLong splits = new AtomicLong();
    private final AtomicLong moves = new AtomicLong();

    Reshaper(RegionClient regions, long seed) {
        this.regions = regions;
        this.random = new Random(seed);
    }

    /// Mostly 1 to 3; sometimes unchanged, so that scans of large tables end soon.
    int pageSize(int asked) {
        return random.nextInt(4) == 0 ? asked : Math.min(asked, 1 + random.nextInt(3));
    }

    void beforeRead(KeyRange range) {
        disturb(range.start());
    }

    void beforeWrite(List<ByteSlice> keys) {
        disturb(keys.get(random.nextInt(keys.size())));
    }

    long splits() {
        return splits.get();
    }

    long moves() {
        return moves.get();
    }

    private void disturb(ByteSlice key) {
        if (!key.startsWith(Keys.ROWS) || key.length() < Keys.INDEX_PREFIX_BYTES) {
            return;
        }
        ByteSlice index = key.slice(0, Keys.INDEX_PREFIX_BYTES);
        if (!key.equals(index)
                && random.nextInt(REQUESTS_PER_SPLIT) == 0
                && splitsByIndex.merge(index, 1, Integer::sum) <= SPLITS_PER_INDEX_MAX) {
            split(key);
            // An empty region: the index's first, its last, or one between rows.
            switch (random.nextInt(3)) {
                case 0 -> split(index.successor());
                case 1 -> split(index.concat(ByteSlice.of(0xff, 0xff)));
                default -> {
                    split(key.successor());
                    split(key.successor().successor());
                }
            }
            moveLeader(key);
        } else if (random.nextInt(REQUESTS_PER_MOVE) == 0) {
            moveLeader(key);
        }
    }

    /// Refused if a region starts there already.
    private void split(ByteSlice key) {
        List<RegionId> ids = List.of(new RegionId(nextRegion.getAndIncrement()));
        send(key, header -> new RegionRequest.Split(header, List.of(key), ids), splits);
    }

    private void moveLeader(ByteSlice key) {
        List<NodeId> replicas = regions.regionOf(key).replicas();
        NodeId target = replicas.get(random.nextInt(replicas.size()));
        send(key, header -> new RegionRequest.TransferLeader(header, target), moves);
    }

    private void send(
            ByteSlice key, Function<RegionHeader, RegionRequest> request, AtomicLong done) {
        if (regions.send(key, TIMEOUT_NANOS, request) instanceof RegionClient.SendResult.Answered) {
            done.incrementAndGet();
        }
    }
}
