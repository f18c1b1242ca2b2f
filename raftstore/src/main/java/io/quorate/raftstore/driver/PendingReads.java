package io.quorate.raftstore.driver;

import io.quorate.common.check.Check;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.raftstore.api.ReadResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reads of this node: first arrived, then being confirmed by the leader, then waiting for the state
/// machine. Owned by the loop. All reads that arrive in one round of the loop share one context, and
/// so one round of heartbeats.
final class PendingReads {
    private List<Promise<ReadResult>> arrived = new ArrayList<>();
    private final TreeMap<Long, List<Promise<ReadResult>>> asked = new TreeMap<>();
    private final PriorityQueue<Confirmed> confirmed = new PriorityQueue<>();
    private long lastContext;

    /// The applier was asked to tell when it is done with what confirmed reads wait for.
    private boolean askedApplier;

    private record Confirmed(long index, List<Promise<ReadResult>> promises)
            implements Comparable<Confirmed> {
        @Override
        public int compareTo(Confirmed other) {
            return Long.compare(index, other.index);
        }
    }

    void add(Promise<ReadResult> promise) {
        arrived.add(promise);
    }

    boolean hasArrived() {
        return !arrived.isEmpty();
    }

    /// The context under which to ask for all that arrived.
    long ask() {
        Check.that(hasArrived(), "somebody wants to read");
        lastContext++;
        asked.put(lastContext, arrived);
        arrived = new ArrayList<>();
        return lastContext;
    }

    /// Whether somebody waits for a confirmation.
    boolean isAsking() {
        return !asked.isEmpty();
    }

    /// The newest context; confirming it confirms all others.
    long lastAsked() {
        return asked.lastKey();
    }

    /// A round was confirmed; its reads, and those before, wait until `index` is applied.
    void confirm(long context, long index) {
        NavigableMap<Long, List<Promise<ReadResult>>> covered = asked.headMap(context, true);
        covered.values().forEach(promises -> confirmed.add(new Confirmed(index, promises)));
        covered.clear();
    }

    /// Whether the applier must be asked to tell when it is done: it does not of itself. True once for
    /// all that wait for something that it was given.
    ///
    /// @param givenIndex the last entry that the applier has, done with or not
    boolean mustAsk(long givenIndex) {
        boolean ask = !askedApplier && !confirmed.isEmpty() && confirmed.peek().index <= givenIndex;
        askedApplier |= ask;
        return ask;
    }

    /// The applier told how far it is.
    void told(long appliedIndex) {
        askedApplier = false;
        applied(appliedIndex);
    }

    /// Completes what may be read now.
    void applied(long appliedIndex) {
        while (!confirmed.isEmpty() && confirmed.peek().index <= appliedIndex) {
            Confirmed done = confirmed.remove();
            done.promises.forEach(each -> each.complete(new ReadResult.Ready(appliedIndex)));
        }
    }

    /// Leadership is lost: nothing that is not confirmed will be. What is confirmed stays right.
    void abandon(@Nullable NodeId leader) {
        ReadResult refusal = new ReadResult.NotLeader(leader);
        arrived.forEach(each -> each.complete(refusal));
        arrived = new ArrayList<>();
        asked.values().forEach(promises -> promises.forEach(each -> each.complete(refusal)));
        asked.clear();
    }

    /// The store stops: nothing more is applied.
    void close() {
        abandon(null);
        new ArrayDeque<>(confirmed)
                .forEach(done ->
                        done.promises.forEach(
                                each -> each.complete(new ReadResult.NotLeader(null))));
        confirmed.clear();
    }
}
