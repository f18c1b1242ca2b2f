package io.quorate.raftstore.driver;

import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A visit to many replicas of a loop, made one replica at a time so that it can span rounds. Owned
/// by the loop.
final class ReplicaPass {
    private final Supplier<List<Replica>> begin;
    private final Consumer<Replica> visit;
    private final Runnable end;

    /// The replicas that the pass under way has yet to visit; null between two passes.
    private @Nullable Iterator<Replica> unvisited;

    private boolean isRequested;

    /// @param begin returns the replicas of a pass. Some may be gone when they are visited
    ReplicaPass(Supplier<List<Replica>> begin, Consumer<Replica> visit, Runnable end) {
        this.begin = begin;
        this.visit = visit;
        this.end = end;
    }

    ReplicaPass(Supplier<List<Replica>> begin, Consumer<Replica> visit) {
        this(begin, visit, () -> {});
    }

    /// Asks for a pass that begins after this call. All requests during one pass share the next.
    void request() {
        isRequested = true;
    }

    boolean hasWork() {
        return isRequested || unvisited != null;
    }

    /// Visits the next replica, and returns whether there was anything to do.
    boolean advance() {
        if (unvisited == null) {
            if (!isRequested) {
                return false;
            }
            isRequested = false;
            unvisited = begin.get().iterator();
        }
        Iterator<Replica> replicas = unvisited;
        if (replicas.hasNext()) {
            visit.accept(replicas.next());
        }
        if (!replicas.hasNext()) {
            unvisited = null;
            end.run();
        }
        return true;
    }
}
