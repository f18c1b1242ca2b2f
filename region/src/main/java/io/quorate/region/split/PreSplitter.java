package io.quorate.region.split;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyGroups;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RegionClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Splits regions ahead of the bulk writes of one gateway, so that no region has to be scanned or grows past its limit.
///
/// It counts the bytes of large commits that go to ever higher keys of a region: one huge transaction, or a load in
/// many batches. Writes in random order hardly count; the leader splits those by size.
public final class PreSplitter {
    private static final Logger log = LoggerFactory.getLogger(PreSplitter.class);
    private static final long BULK_BYTES = 256 << 10;

    private static final int KEYS_PER_SPLIT = 64;
    private static final int LOADS_MAX = 1_024;

    /// What a version takes besides its key and value.
    private static final int VERSION_BYTES = 32;

    private final RegionClient client;
    private final Predicate<List<ByteSlice>> split;
    private final long partBytes;
    private final KeyGroups groups;
    private final ReentrantLock lock = new ReentrantLock();

    /// Guarded by `lock`, with their values.
    private final Map<KeyRange, Cutter> loads = new HashMap<>();

    /// @param split splits a region at ascending keys, and says whether it did
    public PreSplitter(
            RegionClient client,
            Predicate<List<ByteSlice>> split,
            long regionBytesMax,
            KeyGroups groups) {
        this.groups = groups;
        this.client = client;
        this.split = split;
        this.partBytes = regionBytesMax / 2;
    }

    public long regionBytesMax() {
        return 2 * partBytes;
    }

    /// See [RegionClient#prepareCommit].
    public void prepare(List<Mutation> mutations, long bytes) {
        if (bytes < Math.min(BULK_BYTES, partBytes)) {
            return;
        }
        int next = 0;
        try {
            while (next < mutations.size()) {
                KeyRange region = client.regionOf(mutations.get(next).key()).range();
                List<ByteSlice> cuts = new ArrayList<>();
                next = count(region, mutations, next, cuts);
                if (!cuts.isEmpty() && !split.test(cuts)) {
                    return;
                }
            }
        } catch (QuorateException error) {
            Cancellation.check();
            log.info("a bulk write is not split ahead why={}", error.message());
        }
    }

    /// Counts the mutations of one region from `from` on, and returns the index of the first one left.
    private int count(KeyRange region, List<Mutation> mutations, int from, List<ByteSlice> cuts) {
        lock.lock();
        try {
            if (loads.size() > LOADS_MAX) {
                loads.clear();
            }
            Cutter load = loads.computeIfAbsent(region, _ -> new Cutter(groups, partBytes));
            for (int at = from; at < mutations.size(); at++) {
                Mutation mutation = mutations.get(at);
                ByteSlice key = mutation.key();
                if (!region.contains(key) || cuts.size() == KEYS_PER_SPLIT) {
                    return at;
                }
                ByteSlice highest = load.last();
                if (mutation.kind() == LockKind.PUT
                        && (highest == null || key.compareTo(highest) > 0)) {
                    ByteSlice cut =
                            load.add(
                                    key,
                                    (long) key.length()
                                            + mutation.value().length()
                                            + VERSION_BYTES);
                    if (cut != null) {
                        cuts.add(cut);
                    }
                }
            }
            return mutations.size();
        } finally {
            lock.unlock();
        }
    }
}
