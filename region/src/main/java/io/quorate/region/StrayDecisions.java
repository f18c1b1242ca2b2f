package io.quorate.region;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Tasks;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Backoff;
import io.quorate.region.api.CommittedTxn;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionClient;
import io.quorate.region.api.RegionClient.SendResult;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.mvcc.DecidedLocks;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Commits decided locks by requests when this store cannot log them: their region has split, merged or changed its leader
/// since the prewrite. Otherwise every planned move would leave locks behind for readers to resolve.
final class StrayDecisions {
    private static final Logger log = LoggerFactory.getLogger(StrayDecisions.class);
    private static final long TIMEOUT_NANOS = 30_000_000_000L;

    private final Env env;
    private final Cancellation stopping = new Cancellation();
    private volatile @Nullable RegionClient router;

    StrayDecisions(Env env) {
        this.env = env;
    }

    void start(RegionClient client) {
        router = client;
    }

    void stop() {
        router = null;
        stopping.cancel("the store is closing");
    }

    /// Does not block. The locks of one key are committed in turn, since they may form a queue.
    void commit(DecidedLocks strays) {
        RegionClient client = router;
        if (client == null) {
            return;
        }
        Map<CommittedTxn, List<ByteSlice>> byTxn =
                new TreeMap<>(
                        Comparator.comparing(CommittedTxn::commit)
                                .thenComparing(CommittedTxn::start));
        strays.byKey()
                .forEach((key, txns) -> {
                    txns.forEach(
                            txn -> byTxn.computeIfAbsent(txn, _ -> new ArrayList<>()).add(key));
                });
        Map<ByteSlice, Tasks.Task> lastOfKey = new HashMap<>();
        byTxn.forEach((txn, keys) -> {
            List<Tasks.Task> ahead =
                    keys.stream().filter(lastOfKey::containsKey).map(lastOfKey::get).toList();
            Tasks.Task task =
                    env.tasks()
                            .start(
                                    "commit-strays",
                                    () -> {
                                        ahead.forEach(Tasks.Task::join);
                                        stopping.run(
                                                env,
                                                () -> commit(client, txn, new ArrayList<>(keys)));
                                    });
            keys.forEach(key -> lastOfKey.put(key, task));
        });
    }

    /// @param keys emptied as they are committed
    private void commit(RegionClient client, CommittedTxn txn, List<ByteSlice> keys) {
        Backoff backoff = RegionRouter.newBackoff(env, TIMEOUT_NANOS);
        try {
            while (!keys.isEmpty()) {
                KeyRange region = client.regionOf(keys.getFirst()).range();
                List<ByteSlice> some = keys.stream().filter(region::contains).toList();
                SendResult sent =
                        client.send(
                                some.getFirst(),
                                TIMEOUT_NANOS,
                                header ->
                                        new RegionRequest.ResolveLock(
                                                header, some, txn.start(), txn.commit()));
                if (sent instanceof SendResult.Answered) {
                    keys.removeIf(region::contains);
                } else if (!backoff.tryPause()) {
                    log.info("locks left to others start={} result={}", txn.start(), sent);
                    return;
                }
            }
        } catch (QuorateException unreachable) {
            log.info("locks left to others start={} why={}", txn.start(), unreachable.message());
        }
    }
}
