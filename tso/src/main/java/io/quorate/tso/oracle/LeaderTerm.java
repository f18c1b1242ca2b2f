package io.quorate.tso.oracle;

import io.quorate.tso.internal.ClockHistory;
import io.quorate.tso.meta.MetaStateMachine.RoleListener;
import io.quorate.tso.oracle.TimestampAllocator.Allocation;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The allocator of a node, shared by the threads that ask it and the loop that tells it of Raft.
public final class LeaderTerm implements RoleListener {
    /// [#term()] of a node that does not lead.
    public static final long NOT_LEADING = -1;

    private final Supplier<ClockReading> clock;
    private final ReentrantLock lock = new ReentrantLock();
    private final TimestampAllocator allocator = new TimestampAllocator();
    private volatile long term = NOT_LEADING;
    private volatile ClockHistory.@Nullable Sample sample;

    public LeaderTerm(Supplier<ClockReading> clock) {
        this.clock = clock;
    }

    @Override
    public void leads(long newTerm, long limitMillis) {
        lock.lock();
        try {
            allocator.lead(newTerm, limitMillis, clock.get());
            term = newTerm;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void follows(long newTerm) {
        lock.lock();
        try {
            term = NOT_LEADING;
            sample = null;
            allocator.follow(newTerm);
        } finally {
            lock.unlock();
        }
    }

    /// The term in which this node leads, with everything of earlier terms applied.
    public long term() {
        return term;
    }

    /// Both times as of the last allocation; null unless this node leads.
    public ClockHistory.@Nullable Sample sample() {
        return sample;
    }

    /// The oracle's time as of the last allocation or the start of the term; 0 in a new cluster.
    public long currentMillis() {
        lock.lock();
        try {
            return allocator.currentMillis();
        } finally {
            lock.unlock();
        }
    }

    public Allocation allocate(int count, long slackMillis) {
        lock.lock();
        try {
            ClockReading now = clock.get();
            Allocation allocation = allocator.allocate(count, now, slackMillis);
            if (term != NOT_LEADING) {
                sample =
                        new ClockHistory.Sample(
                                allocator.currentMillis(),
                                now.wallMillis(),
                                now.source() == ClockReading.Source.DISPUTED);
            }
            return allocation;
        } finally {
            lock.unlock();
        }
    }

    /// See [TimestampAllocator#skipTo]. A new term starts from the replicated limit again.
    public void skipTo(long millis) {
        lock.lock();
        try {
            allocator.skipTo(millis);
        } finally {
            lock.unlock();
        }
    }

    public void limitRaised(long raisedTerm, long limitMillis) {
        lock.lock();
        try {
            allocator.limitRaised(raisedTerm, limitMillis);
        } finally {
            lock.unlock();
        }
    }
}
