package io.quorate.raftstore.driver;

import io.quorate.common.check.Check;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.internal.Proposal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;

/// Hands a batch of proposals to the loops of their groups so that all its entries go into one log write.
///
/// A loop takes its *share* of a batch in one round. Before each write, the log writer closes the gate and waits until no
/// share is still with a loop. Batches for several loops that arrive meanwhile wait for the gate to open, so a stream of them
/// cannot starve the writer. No group relies on any of this for safety.
final class ProposalGate {
    private final Runnable onDrained;
    private final ReentrantLock lock = new ReentrantLock();

    /// Guarded by `lock`, as all below.
    private final List<Map<RaftLoop, List<LoopEvent.Proposed>>> waiting = new ArrayList<>();

    private int sharesInLoops;
    private boolean isClosed;

    /// @param onDrained wakes the writer when the last share has left its loop while the gate is closed
    ProposalGate(Runnable onDrained) {
        this.onDrained = onDrained;
    }

    void propose(List<Proposal> batch) {
        Map<RaftLoop, List<LoopEvent.Proposed>> shares = new LinkedHashMap<>();
        for (Proposal each : batch) {
            Check.that(!each.data().isEmpty(), "an empty entry is the leader's own");
            Replica replica = ((GroupHandle) each.group()).replica();
            shares.computeIfAbsent(replica.loop(), _ -> new ArrayList<>())
                    .add(
                            new LoopEvent.Proposed(
                                    replica,
                                    each.expectedTerm(),
                                    each.data(),
                                    each.result(),
                                    each.onAppended()));
        }
        if (shares.size() <= 1 || enter(shares)) {
            post(shares);
        }
    }

    private boolean enter(Map<RaftLoop, List<LoopEvent.Proposed>> shares) {
        lock.lock();
        try {
            if (isClosed) {
                waiting.add(shares);
            } else {
                sharesInLoops += shares.size();
            }
            return !isClosed;
        } finally {
            lock.unlock();
        }
    }

    private static void post(Map<RaftLoop, List<LoopEvent.Proposed>> shares) {
        shares.forEach((loop, share) -> {
            loop.post(new LoopEvent.ProposedAll(share, shares.size() > 1));
            if (loop.isStopped()) {
                // The loop may have appended them just before it stopped.
                share.forEach(each -> each.promise().complete(new ProposeResult.Undetermined()));
            }
        });
    }

    /// A loop has given the writer the tasks for so many shares.
    void leave(int shares) {
        boolean wakes;
        lock.lock();
        try {
            sharesInLoops -= shares;
            wakes = isClosed && sharesInLoops == 0;
        } finally {
            lock.unlock();
        }
        if (wakes) {
            onDrained.run();
        }
    }

    /// Closes the gate, if it is open, and returns whether the writer has been given all shares that passed it.
    boolean close() {
        lock.lock();
        try {
            isClosed = true;
            return sharesInLoops == 0;
        } finally {
            lock.unlock();
        }
    }

    void open() {
        List<Map<RaftLoop, List<LoopEvent.Proposed>>> admitted;
        lock.lock();
        try {
            isClosed = false;
            if (waiting.isEmpty()) {
                return;
            }
            admitted = List.copyOf(waiting);
            waiting.clear();
            admitted.forEach(shares -> sharesInLoops += shares.size());
        } finally {
            lock.unlock();
        }
        admitted.forEach(ProposalGate::post);
    }
}
