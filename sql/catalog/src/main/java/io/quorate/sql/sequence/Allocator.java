package io.quorate.sql.sequence;

import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One period in which this node owns a sequence. Not thread-safe.
///
/// Values are served for [#LEASE_NANOS] after the stored counter last named this owner, and a node
/// that replaces an owner waits longer than that before it serves any.
final class Allocator {
    private static final long LEASE_NANOS = 200_000_000L;
    private static final long TAKEOVER_NANOS = LEASE_NANOS * 3 / 2;

    /// The log-ahead doubles while it is used up faster than this.
    private static final long BUSY_NANOS = 100_000_000L;

    private static final int AHEAD_MIN = 32;
    private static final int AHEAD_MAX = 8_192;

    /// A request for many values logs for this many like it, or else each would wait for a Raft round of its own.
    private static final int BATCHES_AHEAD = 8;

    /// A routine logs ahead at most one in so many of the remaining values, so that a failure does not use up a short sequence.
    private static final int ROUTINE_PARTS = 1_024;

    /// A node takes the sequence over once it has made this many more requests than the owner.
    private static final int HANDOVER_LEAD = 128;

    private final Env env;
    private final CounterStore store;
    private final long oid;
    private final Counter.Owner owner;
    private final Map<NodeId, Integer> leads = new TreeMap<>();
    private Counter position;
    private @Nullable Counter stored;

    /// How many values after `position` are logged.
    private long logged;

    /// By which `logged` counts; ALTER SEQUENCE may change it.
    private @Nullable Progression loggedBy;

    private int ahead = AHEAD_MIN;
    private long loggedNanos;
    private long confirmedNanos;

    private Allocator(
            Env env, CounterStore store, long oid, CounterStore.Reading reading, long start) {
        this.env = env;
        this.store = store;
        this.oid = oid;
        owner = new Counter.Owner(env.node(), reading.at().value());
        stored = reading.counter();
        position = stored == null ? new Counter(start, false, owner) : stored.withOwner(owner);
    }

    /// Makes this node the owner; null if the counter has changed since it was read.
    static @Nullable Allocator claim(
            Env env,
            CounterStore store,
            long oid,
            Progression progression,
            CounterStore.Reading reading,
            Demand demand) {
        Allocator claimed = new Allocator(env, store, oid, reading, progression.start());
        if (!claimed.log(progression, claimed.aheadFor(progression, demand))) {
            return null;
        }
        if (reading.counter() != null && reading.counter().owner() != null) {
            Cancellation.sleep(env, TAKEOVER_NANOS);
            Cancellation.check();
        }
        return claimed;
    }

    long epoch() {
        return owner.epoch();
    }

    Counter position() {
        return position;
    }

    /// Up to the demanded number of values; null if ownership was lost.
    @Nullable ValueRange draw(Progression progression, Demand demand) {
        ValueRange range = progression.after(position, demand.count());
        long now = env.clock().nanos();
        if (range.count() > logged || !progression.equals(loggedBy)) {
            ahead = now - loggedNanos < BUSY_NANOS ? Math.min(2 * ahead, AHEAD_MAX) : AHEAD_MIN;
            long batches = BATCHES_AHEAD * Math.min(range.count(), AHEAD_MAX / BATCHES_AHEAD);
            if (!log(
                    progression,
                    Math.max(Math.max(aheadFor(progression, demand), batches), range.count()))) {
                return null;
            }
        } else if (!confirm(now)) {
            return null;
        }
        if (range.count() > 0) {
            logged -= range.count();
            position = new Counter(progression.last(range), true, owner);
        }
        return range;
    }

    /// A routine cannot tell how many values it will draw. It logs the most at once, which costs no more than the least.
    private long aheadFor(Progression progression, Demand demand) {
        return demand.isOfRoutine()
                ? Math.clamp(progression.partOfRest(position, ROUTINE_PARTS), ahead, AHEAD_MAX)
                : ahead;
    }

    /// The last value that was served, or an empty range; null if ownership was lost.
    @Nullable ValueRange last() {
        return confirm(env.clock().nanos())
                ? new ValueRange(position.value(), position.called() ? 1 : 0)
                : null;
    }

    /// Renews the lease if it has expired; false if ownership was lost.
    private boolean confirm(long nowNanos) {
        if (nowNanos - confirmedNanos > LEASE_NANOS) {
            if (!Objects.equals(store.read(oid).counter(), stored)) {
                return false;
            }
            confirmedNanos = nowNanos;
        }
        return true;
    }

    /// Counts a request; true if its node had better own the sequence.
    boolean countRequest(NodeId from) {
        if (from.equals(owner.node())) {
            leads.replaceAll((_, lead) -> Math.max(0, lead - 1));
            return false;
        }
        return leads.merge(from, 1, Integer::sum) >= HANDOVER_LEAD;
    }

    /// Ends the ownership without a gap. Nothing may be drawn afterwards, even if this throws.
    void release() {
        releaseAt(position.value(), position.called());
    }

    /// As [#release], at another position; false if ownership was lost before.
    boolean releaseAt(long value, boolean called) {
        return store.compareAndSet(oid, stored, new Counter(value, called, null));
    }

    private boolean log(Progression progression, long count) {
        ValueRange range = progression.after(position, count);
        Counter wanted =
                range.count() == 0 ? position : new Counter(progression.last(range), true, owner);
        long began = env.clock().nanos();
        if (!store.compareAndSet(oid, stored, wanted)) {
            return false;
        }
        stored = wanted;
        logged = range.count();
        loggedBy = progression;
        confirmedNanos = began;
        loggedNanos = env.clock().nanos();
        return true;
    }
}
