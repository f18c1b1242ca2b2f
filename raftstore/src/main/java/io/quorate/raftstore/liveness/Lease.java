package io.quorate.raftstore.liveness;

import io.quorate.raftstore.api.LeaderLease;
import io.quorate.raftstore.raft.LeaseGrounds;
import io.quorate.raftstore.raft.quorum.Majority;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// A leader's lease: holds while a majority of the stores involved supports the leader's, without a break
/// since its members made their promises. Made once for many reads; asked on any thread.
public final class Lease implements LeaderLease {
    private final Half incoming;
    private final Half outgoing;

    /// Those of one set of voters who made a promise, and how many of them are needed besides the leader.
    private record Half(List<Promise> promises, int needed) {
        boolean holds(long nowNanos) {
            int missing = needed;
            for (int place = 0; missing > 0 && place < promises.size(); place++) {
                Promise promise = promises.get(place);
                if (promise.store.holds(promise.epoch, nowNanos)) {
                    missing--;
                }
            }
            return missing <= 0;
        }
    }

    private record Promise(PeerSupport store, long epoch) {}

    Lease(LeaseGrounds grounds, LongFunction<PeerSupport> stores) {
        this.incoming = half(grounds.quorum().incoming(), grounds, stores);
        this.outgoing = half(grounds.quorum().outgoing(), grounds, stores);
    }

    private static Half half(
            Majority voters, LeaseGrounds grounds, LongFunction<PeerSupport> stores) {
        List<Promise> promises = new ArrayList<>();
        for (long voter : voters.voters()) {
            Long epoch = grounds.epochs().get(voter);
            if (epoch != null) {
                promises.add(new Promise(stores.apply(voter), epoch));
            }
        }
        int majority = voters.isEmpty() ? 0 : voters.size() / 2 + 1;
        return new Half(promises, voters.contains(grounds.leader()) ? majority - 1 : majority);
    }

    /// Whether nobody else can have been elected when the clock showed `nowNanos`, which must have been
    /// read after the question came up.
    @Override
    public boolean holds(long nowNanos) {
        return incoming.holds(nowNanos) && outgoing.holds(nowNanos);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Lease lease
                && incoming.equals(lease.incoming)
                && outgoing.equals(lease.outgoing);
    }

    @Override
    public int hashCode() {
        return 31 * incoming.hashCode() + outgoing.hashCode();
    }
}
