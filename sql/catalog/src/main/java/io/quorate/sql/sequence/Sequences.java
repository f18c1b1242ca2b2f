package io.quorate.sql.sequence;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Priority;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Slack;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Periodic;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.part.SequencePosition;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.TransactionManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Routes a node's `nextval` and `setval` to the owners of sequences, and serves those that it owns.
public final class Sequences {
    private static final Logger log = LoggerFactory.getLogger(Sequences.class);
    private static final long CALL_NANOS = 2_000_000_000L;
    private static final long IDLE_NANOS = 1_000_000_000L;

    private final Env env;
    private final CounterStore store;
    private final Map<Long, Slot> slots = new ConcurrentSkipListMap<>();
    private final Periodic releaser;
    private volatile boolean hasResigned;

    /// What this node knows of one sequence.
    private static final class Slot {
        /// A mutex whose waiters can be cancelled: held until the promise is completed.
        private final AtomicReference<Promise<Boolean>> mutex =
                new AtomicReference<>(Promise.completed(true));

        private @Nullable Allocator allocator; // guarded by mutex
        private volatile Counter.@Nullable Owner remote;
        private volatile OwnerLatency latency = new OwnerLatency();
        private volatile RoutineStreak streak = new RoutineStreak();
        private volatile long usedNanos;

        /// The callers that wait for a remote owner. Evicting their slot would discard its latency.
        private final AtomicInteger callers = new AtomicInteger();
    }

    public Sequences(Env env, TransactionManager transactions) {
        this.env = env;
        releaser = new Periodic(env, "release-sequences");
        this.store = new CounterStore(transactions);
    }

    public void start() {
        env.network().serve(SequenceWire.SERVICE, this::serve);
        releaser.start(IDLE_NANOS, this::releaseIdle);
    }

    public void stop() {
        releaser.requestStop();
    }

    /// Gives up the sequences owned here, so that their next owners neither wait for a lease nor skip values. Without a majority
    /// that cannot succeed, so the wait is bounded.
    ///
    /// A statement that is forwarded by an outdated route may still draw here. Until [#resume] it releases the sequence at once.
    public void resign(long timeoutNanos) {
        hasResigned = true;
        Promise<Boolean> released = new Promise<>();
        env.tasks()
                .start(
                        "release-all-sequences",
                        () -> {
                            for (long oid : List.copyOf(slots.keySet())) {
                                if (!releaser.isStopped()) {
                                    evict(oid);
                                }
                            }
                            released.complete(true);
                        });
        released.await(env, timeoutNanos);
    }

    public void resume() {
        hasResigned = false;
    }

    /// Every value drawn on this node so far was logged by this timestamp. A transaction that stores one must commit later,
    /// or a snapshot would show the value beside a counter that has not reached it.
    public Timestamp loggedAt() {
        return store.newestWrite();
    }

    /// So many values, or fewer at the sequence's bound; empty if it is exhausted.
    ValueRange draw(SequenceDescriptor sequence, long count, boolean isInRoutine) {
        return request(sequence, new Demand(count, false, isInRoutine));
    }

    private ValueRange request(SequenceDescriptor sequence, Demand demand) {
        Progression progression = Progression.of(sequence);
        return route(sequence, demand, slot -> drawHere(slot, env.node(), progression, demand));
    }

    /// Whether no value has been drawn after this one, on any node.
    boolean isLast(SequenceDescriptor sequence, long value, boolean isInRoutine) {
        return request(sequence, new Demand(0, true, isInRoutine)).equals(new ValueRange(value, 1));
    }

    void set(SequenceDescriptor sequence, long value, boolean called) {
        route(
                sequence,
                Demand.RELEASE,
                slot -> {
                    Allocator allocator = Check.present(slot.allocator, "the sequence is owned");
                    slot.allocator = null;
                    return allocator.releaseAt(value, called) ? new ValueRange(value, 0) : null;
                });
    }

    /// The exact position, which only an owner knows: it is made to give up the sequence.
    public SequencePosition position(SequenceDescriptor sequence) {
        Counter stored = store.read(sequence.counter()).counter();
        if (stored == null) {
            return new SequencePosition(sequence.first(), false);
        }
        if (stored.owner() == null) {
            return new SequencePosition(stored.value(), stored.called());
        }
        // A range of one value stands for a value that was served.
        ValueRange last =
                route(
                        sequence,
                        Demand.RELEASE,
                        slot -> {
                            Allocator allocator =
                                    Check.present(slot.allocator, "the sequence is owned");
                            slot.allocator = null;
                            Counter at = allocator.position();
                            return allocator.releaseAt(at.value(), at.called())
                                    ? new ValueRange(at.value(), at.called() ? 1 : 0)
                                    : null;
                        });
        return new SequencePosition(last.first(), last.count() > 0);
    }

    /// The stored positions, which no value that has been drawn is beyond. Owners keep their sequences. A sequence that was moved
    /// from its start counts as called, since `pg_sequences` would not show its position otherwise.
    public List<SequencePosition> loggedPositions(List<SequenceDescriptor> sequences) {
        List<SequencePosition> logged = new ArrayList<>();
        for (SequencePosition stored : store.positionsOf(sequences)) {
            long start = sequences.get(logged.size()).start();
            logged.add(
                    new SequencePosition(
                            stored.value(), stored.called() || stored.value() != start));
        }
        return logged;
    }

    /// Starts a new sequence where another one stands, as part of the transaction that creates it.
    public void copyPosition(
            SequenceDescriptor from, SequenceDescriptor to, Transaction transaction) {
        CounterStore.start(transaction, to, position(from));
    }

    /// Asks a remote owner for values. If none come, claims the sequence and runs `asOwner`,
    /// which returns null if ownership was lost.
    private ValueRange route(
            SequenceDescriptor sequence,
            Demand demand,
            Function<Slot, @Nullable ValueRange> asOwner) {
        while (true) {
            Slot known = slotOf(sequence.counter());
            known.usedNanos = env.clock().nanos();
            Counter.Owner asked = known.remote;
            ValueRange values = asked == null ? null : askRemote(known, asked, sequence, demand);
            if (values == null) {
                values =
                        locked(
                                sequence.counter(),
                                slot ->
                                        own(slot, sequence, demand, asked)
                                                ? asOwner.apply(slot)
                                                : null);
            }
            if (values != null) {
                known.usedNanos = env.clock().nanos();
                return values;
            }
            Cancellation.check();
        }
    }

    /// Asks for values, or for the sequence itself if this node had better own it. Returns null if no values come.
    private @Nullable ValueRange askRemote(
            Slot slot, Counter.Owner owner, SequenceDescriptor sequence, Demand demand) {
        slot.callers.incrementAndGet();
        try {
            OwnerLatency latency = slot.latency;
            boolean takesOver =
                    latency.isSlow(
                                    task ->
                                            Priority.current()
                                                    .start(env.tasks(), "time-sequence-read", task),
                                    () -> timedRead(sequence))
                            || slot.streak.isLong();
            long askedNanos = env.clock().nanos();
            ValueRange values = ask(owner, sequence, takesOver ? Demand.RELEASE : demand);
            slot.usedNanos = env.clock().nanos();
            latency.answered(askedNanos, slot.usedNanos);
            if (values != null) {
                slot.streak.answered(demand, Progression.of(sequence), values);
            }
            return values;
        } finally {
            slot.callers.decrementAndGet();
        }
    }

    private long timedRead(SequenceDescriptor sequence) {
        long startNanos = env.clock().nanos();
        store.read(sequence.counter());
        return env.clock().nanos() - startNanos;
    }

    private @Nullable ValueRange ask(
            Counter.Owner owner, SequenceDescriptor sequence, Demand demand) {
        var request =
                new SequenceWire.Request(
                        sequence.counter(),
                        owner.epoch(),
                        Progression.of(sequence),
                        demand.count(),
                        demand.peeks());
        if (env.network()
                        .call(
                                owner.node(),
                                SequenceWire.SERVICE,
                                request,
                                Slack.shortenIfSilent(env, owner.node(), CALL_NANOS))
                instanceof CallResult.Answered<SequenceWire.Reply>(SequenceWire.Reply reply)) {
            store.noteWrite(reply.logged());
            return reply.values();
        }
        Cancellation.check();
        return null;
    }

    /// @param failed an owner that was asked in vain and may be replaced
    private boolean own(
            Slot slot, SequenceDescriptor sequence, Demand demand, Counter.@Nullable Owner failed) {
        if (slot.allocator != null) {
            return true;
        }
        CounterStore.Reading reading = store.read(sequence.counter());
        Counter.Owner owner = reading.counter() == null ? null : reading.counter().owner();
        if (owner != null && !owner.equals(failed) && !owner.node().equals(env.node())) {
            slot.latency = new OwnerLatency();
            slot.streak = new RoutineStreak();
            slot.remote = owner;
            return false;
        }
        slot.remote = null;
        slot.allocator =
                Allocator.claim(
                        env, store, sequence.counter(), Progression.of(sequence), reading, demand);
        return slot.allocator != null;
    }

    private @Nullable ValueRange drawHere(
            Slot slot, NodeId from, Progression progression, Demand demand) {
        Allocator allocator = Check.present(slot.allocator, "the sequence is owned");
        if (demand.equals(Demand.RELEASE) || allocator.countRequest(from)) {
            release(slot);
            return null;
        }
        ValueRange values = demand.peeks() ? allocator.last() : allocator.draw(progression, demand);
        if (values == null) {
            slot.allocator = null;
        } else if (hasResigned) {
            release(slot);
        }
        return values;
    }

    private SequenceWire.Reply serve(NodeId from, SequenceWire.Request request) {
        try {
            return new SequenceWire.Reply(
                    locked(
                            request.oid(),
                            slot -> {
                                slot.usedNanos = env.clock().nanos();
                                return slot.allocator != null
                                                && slot.allocator.epoch() == request.epoch()
                                        ? drawHere(
                                                slot,
                                                from,
                                                request.progression(),
                                                new Demand(request.count(), request.peeks(), false))
                                        : null;
                            }),
                    store.newestWrite());
        } catch (QuorateException error) {
            log.info(
                    "sequence is left to its caller oid={} reason=\"{}\"",
                    request.oid(),
                    error.message());
            return new SequenceWire.Reply(null, Timestamp.ZERO);
        }
    }

    /// An idle sequence then costs no memory, and loses no values if this node stops.
    private void releaseIdle() {
        slots.forEach((oid, slot) -> {
            if (!releaser.isStopped()
                    && slot.callers.get() == 0
                    && env.clock().nanos() - slot.usedNanos > Slack.stretch(env, IDLE_NANOS)) {
                evict(oid);
            }
        });
    }

    private void evict(long oid) {
        try {
            locked(
                    oid,
                    slot -> {
                        release(slot);
                        slots.remove(oid);
                        return null;
                    });
        } catch (QuorateException error) {
            log.info("sequence not released oid={} reason=\"{}\"", oid, error.message());
        }
    }

    private static void release(Slot slot) {
        Allocator allocator = slot.allocator;
        slot.allocator = null;
        if (allocator != null) {
            allocator.release();
        }
    }

    private Slot slotOf(long oid) {
        return slots.computeIfAbsent(oid, _ -> new Slot());
    }

    private @Nullable ValueRange locked(long oid, Function<Slot, @Nullable ValueRange> work) {
        while (true) {
            Slot slot = slotOf(oid);
            Promise<Boolean> done = new Promise<>();
            Promise<Boolean> previous =
                    Check.present(slot.mutex.getAndSet(done), "a mutex has a last holder");
            try {
                Cancellation.await(previous);
                if (slots.get(oid) == slot) {
                    return work.apply(slot);
                }
            } finally {
                // A cancelled waiter passes the mutex on only once it would have had it.
                previous.whenDone(done::complete);
            }
        }
    }
}
