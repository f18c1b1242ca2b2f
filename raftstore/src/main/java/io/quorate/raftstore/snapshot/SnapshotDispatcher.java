package io.quorate.raftstore.snapshot;

import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Promise;
import io.quorate.common.limit.Permits;
import io.quorate.common.metrics.Limiter;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.SnapshotConfig;
import io.quorate.raftstore.api.SnapshotSource;
import io.quorate.raftstore.wire.SnapshotOrder;
import io.quorate.raftstore.wire.SnapshotOrder.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Queues the snapshots that this store's leaders need, chooses a sender for each, and carries out other leaders' orders.
///
/// The sender is a voter that is up to date: one in the receiver's zone if possible, then the one with the fewest of this
/// store's orders, then a follower. It takes its snapshot only when it begins, so a queue holds no old data.
public final class SnapshotDispatcher {
    /// A follower answers an order when it is done, or after this time.
    private static final long POLL_NANOS = 1_000_000_000L;

    /// A follower drops an order that was not repeated for so long, and a leader one that is not answered.
    private static final long SILENCE_NANOS_MAX = 5 * POLL_NANOS;

    /// A leader keeps its log while an order waits. After this time it makes a new order, which
    /// frees the log before that.
    private static final long SLOT_WAIT_NANOS_MAX = 60_000_000_000L;

    private final Env env;
    private final int transfersMax;
    private final Store store;
    private final SnapshotSender sender;
    private final Permits sending;
    private final Map<NodeId, Permits> byReceiver = new ConcurrentSkipListMap<>();

    /// How many of this store's orders each sender has.
    private final Map<NodeId, Integer> ordered = new ConcurrentSkipListMap<>();

    /// Other stores' orders, by id.
    private final Map<Long, Accepted> accepted = new ConcurrentSkipListMap<>();

    private volatile boolean closed;

    /// What the dispatcher needs of its store. Called on many threads.
    public interface Store {
        /// A snapshot that meets the order; null if the replica cannot give one soon.
        @Nullable SnapshotSource take(SnapshotOrder order);

        boolean isUp(NodeId node);

        String zoneOf(NodeId node);

        long bytesPerSecond();
    }

    private record Accepted(Promise<Status> outcome, AtomicLong askedNanos) {}

    public SnapshotDispatcher(Env env, SnapshotConfig config, Store store) {
        this.env = env;
        this.transfersMax = config.transfersMax();
        this.store = store;
        sender = new SnapshotSender(env, config, store::bytesPerSecond);
        sending = newSlots();
    }

    /// Has an order of a local leader carried out. The oracle's few bytes wait for no slot.
    ///
    /// @param voters those that are up to date
    /// @param outcome told in any case, on another thread, whether the snapshot was received
    public void start(
            SnapshotOrder order,
            List<NodeId> voters,
            BooleanSupplier isLeading,
            Consumer<Boolean> outcome) {
        boolean isOracle = order.group().equals(GroupId.ORACLE);
        BooleanSupplier wanted = () -> !closed && isLeading.getAsBoolean();
        (isOracle ? Priority.SYSTEM : Priority.BULK)
                .start(
                        env.tasks(),
                        "send-snapshot-" + order.group(),
                        () -> {
                            Status status = Status.FAILED;
                            try {
                                status =
                                        isOracle
                                                ? send(order, wanted)
                                                : dispatch(order, voters, wanted);
                            } finally {
                                outcome.accept(status == Status.RECEIVED);
                            }
                        });
    }

    /// Serves [SnapshotOrder#SERVICE].
    public SnapshotOrder.Reply handle(SnapshotOrder order) {
        accepted.values().removeIf(this::isAbandoned);
        Accepted known = accepted.get(order.id());
        if (known == null && !sending.tryAcquire()) {
            return new SnapshotOrder.Reply(Status.FAILED);
        }
        Accepted job = known == null ? accept(order) : known;
        job.askedNanos().set(env.clock().nanos());
        Status status = job.outcome().await(env, POLL_NANOS);
        return new SnapshotOrder.Reply(status == null ? Status.SENDING : status);
    }

    /// Ends all transfers, soon.
    public void close() {
        closed = true;
    }

    private Permits newSlots() {
        return new Permits(env, Limiter.SNAPSHOT_TRANSFERS, transfersMax);
    }

    private Status dispatch(SnapshotOrder order, List<NodeId> voters, BooleanSupplier wanted) {
        Permits slots = byReceiver.computeIfAbsent(order.to(), _ -> newSlots());
        if (!slots.acquire(order.isUrgent(), SLOT_WAIT_NANOS_MAX)) {
            return Status.FAILED;
        }
        try {
            for (NodeId node : senders(order, voters)) {
                if (!wanted.getAsBoolean() || !store.isUp(order.to())) {
                    break;
                }
                ordered.merge(node, 1, Integer::sum);
                try {
                    Status status =
                            node.equals(env.node())
                                    ? sendInTurn(order, wanted)
                                    : delegate(node, order, wanted);
                    if (status != Status.FAILED) {
                        return status;
                    }
                } finally {
                    ordered.merge(node, -1, Integer::sum);
                }
            }
            return Status.FAILED;
        } finally {
            slots.release();
        }
    }

    /// The best first.
    private List<NodeId> senders(SnapshotOrder order, List<NodeId> voters) {
        List<NodeId> senders = new ArrayList<>();
        voters.stream()
                .filter(node ->
                        !node.equals(env.node()) && !node.equals(order.to()) && store.isUp(node))
                .forEach(senders::add);
        senders.add(env.node());
        String zone = store.zoneOf(order.to());
        Map<NodeId, Integer> orders = new TreeMap<>(ordered);
        senders.sort(
                Comparator.comparing((NodeId node) -> !store.zoneOf(node).equals(zone))
                        .thenComparingInt(node -> orders.getOrDefault(node, 0)));
        return senders;
    }

    /// Orders are small, and must not time out behind bulk bytes.
    private Status delegate(NodeId follower, SnapshotOrder order, BooleanSupplier wanted) {
        while (wanted.getAsBoolean()) {
            CallResult<SnapshotOrder.Reply> result =
                    Priority.FOREGROUND.call(() ->
                            env.network()
                                    .call(
                                            follower,
                                            SnapshotOrder.SERVICE,
                                            order,
                                            SILENCE_NANOS_MAX));
            if (!(result
                    instanceof
                    CallResult.Answered<SnapshotOrder.Reply>(SnapshotOrder.Reply reply))) {
                break;
            }
            if (reply.status() != Status.SENDING) {
                return reply.status();
            }
        }
        return Status.FAILED;
    }

    /// Takes over the caller's slot.
    private Accepted accept(SnapshotOrder order) {
        Accepted job = new Accepted(new Promise<>(), new AtomicLong(env.clock().nanos()));
        accepted.put(order.id(), job);
        Priority.BULK.start(
                env.tasks(),
                "send-snapshot-" + order.group(),
                () -> {
                    Status status = Status.FAILED;
                    try {
                        status = send(order, () -> !closed && !isAbandoned(job));
                    } finally {
                        sending.release();
                        job.outcome().complete(status);
                    }
                });
        return job;
    }

    private boolean isAbandoned(Accepted job) {
        return env.clock().nanos() - job.askedNanos().get() > SILENCE_NANOS_MAX;
    }

    private Status sendInTurn(SnapshotOrder order, BooleanSupplier wanted) {
        if (!sending.acquire(order.isUrgent(), SLOT_WAIT_NANOS_MAX)) {
            return Status.FAILED;
        }
        try {
            return send(order, wanted);
        } finally {
            sending.release();
        }
    }

    private Status send(SnapshotOrder order, BooleanSupplier wanted) {
        try (SnapshotSource source = wanted.getAsBoolean() ? store.take(order) : null) {
            return source == null ? Status.FAILED : sender.send(order, source, wanted);
        }
    }
}
