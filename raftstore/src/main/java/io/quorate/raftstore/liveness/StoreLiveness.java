package io.quorate.raftstore.liveness;

import io.quorate.common.check.Check;
import io.quorate.raftstore.liveness.PeerSupport.Received;
import io.quorate.raftstore.raft.LeaseGrounds;
import io.quorate.raftstore.raft.StoreSupport;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;

/// One store's side of the support that stores give each other. A store asks every other one for support
/// several times within the time that support lasts; whoever is asked promises, from then on and by its
/// own clock, to support the asker for that time. The asker counts on less of it, from the moment it
/// asked, so that clocks may differ in their rate by a fifth. Nothing needs them to agree on the time.
///
/// An unbroken time of support is an epoch, named by chance. Nothing of this needs to be written to a
/// disk:
/// - a store that starts again does not know what it promised. Until that time is over, it is *bound* to
///   every store that does not know of its new life;
/// - a store that hears of a new life of another one knows that the earlier one, and whatever it counted
///   on, is gone;
/// - a store that lost its disk, and with it the number of its life, learns from the others what it
///   was.
///
/// One thread calls the methods that change something, with a clock that goes on while the machine
/// sleeps; all threads may ask. Answers and news go to a [Listener].
public final class StoreLiveness implements StoreSupport {
    private final SupportTimes times;
    private final LongSupplier random;
    private final Listener listener;
    private final Pace pace;
    private final ConcurrentSkipListMap<Long, PeerSupport> peers = new ConcurrentSkipListMap<>();

    /// Until when an earlier life of this store may have promised something.
    private final long boundUntilNanos;

    private volatile boolean maybeBound;
    private volatile boolean healthy = true;
    private long life;

    /// What comes of a call.
    public interface Listener {
        void send(long store, SupportMessage message);

        /// What [StoreSupport] says is not what it was.
        void changed();
    }

    /// @param life greater than that of every earlier life of this store, as long as it keeps its disk
    /// @param first whether this store never lived before
    /// @param random chance from outside
    public StoreLiveness(
            SupportTimes times,
            long life,
            boolean first,
            long nowNanos,
            LongSupplier random,
            Listener listener) {
        Check.that(life > 0, "lives are numbered from one");
        this.times = times;
        this.pace = new Pace(times);
        this.life = life;
        this.maybeBound = !first;
        this.boundUntilNanos = nowNanos + times.givenNanos();
        this.random = random;
        this.listener = listener;
    }

    @Override
    public long given(long peer) {
        return peer(peer).given;
    }

    @Override
    public long received(long peer) {
        Received received = peer(peer).received;
        return received == null ? 0 : received.epoch();
    }

    @Override
    public boolean mayBeBound(long peer) {
        return maybeBound && peer(peer).bound;
    }

    @Override
    public boolean isHealthy() {
        return healthy && !pace.isHung();
    }

    @Override
    public boolean answers(long peer) {
        return received(peer) != 0 || pace.answers(peer);
    }

    @Override
    public boolean isBetterOff(long peer) {
        return pace.isBetterOff(peer);
    }

    @Override
    public double slack() {
        return (double) pace.slowness().slackNanos() / times.electionNanos();
    }

    /// Whether a transfer of leadership to the peer can succeed.
    public boolean canLead(long peer) {
        return answers(peer) && !pace.isStraggler(peer);
    }

    Pace pace() {
        return pace;
    }

    /// The stores that are asked for support.
    Set<Long> peers() {
        return peers.keySet();
    }

    /// Whether `peer` surely supports this store when the clock shows `nowNanos`, without a break since
    /// `epoch` began.
    boolean holds(long peer, long epoch, long nowNanos) {
        return peer(peer).holds(epoch, nowNanos);
    }

    /// A lease that holds while these grounds do.
    public Lease lease(LeaseGrounds grounds) {
        return new Lease(grounds, this::peer);
    }

    /// Asks all stores that were ever asked about for their support. Only while the Raft loops run.
    public void ask(long nowNanos) {
        for (PeerSupport peer : peers.values()) {
            listener.send(peer.store, message(peer, nowNanos, false, 0));
        }
    }

    /// Another store said something.
    public void receive(long from, SupportMessage message, long nowNanos) {
        PeerSupport peer = peer(from);
        if (message.knownLife() > life) {
            // This store lost its disk, and with it the count of its lives. What it said so far
            // was taken for an earlier life's, and believed by nobody.
            life = message.knownLife() + 1;
            peers.values().forEach(each -> each.given = 0);
            listener.changed();
        }
        if (message.life() < peer.life) {
            // Late, or of a store that has to learn the number of its life.
            if (!message.answer()) {
                listener.send(from, message(peer, message.askedNanos(), true, 0));
            }
            return;
        }
        if (message.life() > peer.life) {
            peer.life = message.life();
            peer.received = null;
            peer.given = 0;
            listener.changed();
        }
        if (peer.bound && message.knownLife() == life) {
            // Whoever knows of this life counts on nothing of an earlier one any more.
            peer.bound = false;
            listener.changed();
        }
        if (message.answer()) {
            answered(peer, message, nowNanos);
        } else {
            give(peer, message, nowNanos);
        }
    }

    /// Ends what is over by now. Returns the clock's value at which it has to be called again.
    public long expire(long nowNanos) {
        long next = nowNanos + times.givenNanos();
        boolean changed = false;
        if (maybeBound) {
            if (nowNanos - boundUntilNanos >= 0) {
                maybeBound = false;
                changed = true;
            } else {
                next = earlier(next, boundUntilNanos);
            }
        }
        for (PeerSupport peer : peers.values()) {
            Received received = peer.received;
            if (received != null) {
                if (nowNanos - received.untilNanos() >= 0) {
                    peer.received = null;
                    changed = true;
                } else {
                    next = earlier(next, received.untilNanos());
                }
            }
            if (peer.given != 0) {
                if (nowNanos - peer.givenUntilNanos >= 0) {
                    peer.given = 0;
                    changed = true;
                } else {
                    next = earlier(next, peer.givenUntilNanos);
                }
            }
        }
        if (changed) {
            listener.changed();
        }
        return next;
    }

    /// Whether this store's Raft loops run.
    public void healthy(boolean nowHealthy) {
        if (healthy != nowHealthy) {
            healthy = nowHealthy;
            listener.changed();
        }
    }

    private void give(PeerSupport peer, SupportMessage request, long nowNanos) {
        peer.givenUntilNanos = nowNanos + times.givenNanos();
        if (peer.given == 0) {
            peer.given = 1 + (random.getAsLong() >>> 2);
            listener.changed();
        }
        listener.send(peer.store, message(peer, request.askedNanos(), true, peer.given));
    }

    private void answered(PeerSupport peer, SupportMessage answer, long nowNanos) {
        if (answer.knownLife() == life) {
            long lagNanos = answer.lagNanos() == null ? 0 : answer.lagNanos();
            pace.answered(peer.store, lagNanos, answer.askedNanos(), nowNanos);
        }
        long until = answer.askedNanos() + times.countedNanos();
        if (answer.knownLife() != life || answer.epoch() == 0 || nowNanos - until >= 0) {
            return;
        }
        Received before = peer.received;
        if (before != null && until - before.untilNanos() <= 0) {
            return;
        }
        peer.received = new Received(answer.epoch(), until);
        if (before == null || before.epoch() != answer.epoch()) {
            listener.changed();
        }
    }

    private SupportMessage message(PeerSupport to, long askedNanos, boolean answer, long epoch) {
        return new SupportMessage(life, to.life, askedNanos, answer, epoch, null);
    }

    private PeerSupport peer(long store) {
        PeerSupport known = peers.get(store);
        return known != null
                ? known
                : peers.computeIfAbsent(store, id -> new PeerSupport(id, maybeBound));
    }

    private static long earlier(long one, long other) {
        return one - other < 0 ? one : other;
    }
}
