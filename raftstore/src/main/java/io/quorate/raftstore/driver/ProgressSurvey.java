package io.quorate.raftstore.driver;

import io.quorate.common.env.Promise;
import io.quorate.raftstore.placement.ReplicaProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Collects the progress of all replicas of a loop, in a pass that begins after the request. Owned
/// by the loop.
final class ProgressSurvey {
    private final Supplier<List<Replica>> replicas;
    private final ReplicaPass pass;
    private final List<Promise<List<ReplicaProgress>>> awaitingNext = new ArrayList<>();
    private final List<Promise<List<ReplicaProgress>>> awaitingCurrent = new ArrayList<>();
    private final List<ReplicaProgress> found = new ArrayList<>();

    ProgressSurvey(Supplier<List<Replica>> replicas) {
        this.replicas = replicas;
        pass = new ReplicaPass(this::begin, replica -> found.add(replica.progress()), this::end);
    }

    ReplicaPass pass() {
        return pass;
    }

    void ask(Promise<List<ReplicaProgress>> promise) {
        awaitingNext.add(promise);
        pass.request();
    }

    /// Answers all requests with no replicas, because the loop stops.
    void close() {
        awaitingCurrent.addAll(awaitingNext);
        found.clear();
        end();
    }

    private List<Replica> begin() {
        awaitingCurrent.addAll(awaitingNext);
        awaitingNext.clear();
        return replicas.get();
    }

    private void end() {
        List<ReplicaProgress> all = List.copyOf(found);
        awaitingCurrent.forEach(promise -> promise.complete(all));
        awaitingCurrent.clear();
        found.clear();
    }
}
