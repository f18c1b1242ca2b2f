package io.quorate.region.replica;

import io.quorate.common.env.Env;
import io.quorate.raftstore.internal.Proposal;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Holds back the log entries of a store that nobody waits for, so that they share the messages, the fsync and the engine batch
/// of the next entries that somebody does wait for.
public final class DeferredProposals {
    private static final long DELAY_NANOS_MAX = 10_000_000L;

    private final Env env;
    private final Consumer<List<Proposal>> store;
    private final ReentrantLock lock = new ReentrantLock();

    /// Null if there are none. Changed under `lock`.
    private volatile @Nullable List<Proposal> deferred;

    /// @param store see [io.quorate.raftstore.RaftStore#propose]
    public DeferredProposals(Env env, Consumer<List<Proposal>> store) {
        this.env = env;
        this.store = store;
    }

    /// Keeps entries until the next [#propose] or [#release], or for a few milliseconds. May wait until they are applied.
    ///
    /// @param isAwaited whether somebody waits for one of them. Who begins to after this is asked calls [#release]
    void defer(List<Proposal> proposals, BooleanSupplier isAwaited) {
        boolean isFirst;
        lock.lock();
        try {
            List<Proposal> all = deferred;
            isFirst = all == null;
            if (all == null) {
                all = new ArrayList<>();
            }
            all.addAll(proposals);
            deferred = all;
        } finally {
            lock.unlock();
        }
        // The first to come keeps the time for all.
        if (isAwaited.getAsBoolean()
                || (isFirst && proposals.getLast().result().await(env, DELAY_NANOS_MAX) == null)) {
            release();
        }
    }

    /// Proposes entries together with all deferred ones.
    void propose(List<Proposal> proposals) {
        List<Proposal> all = take();
        if (all != null) {
            all.addAll(proposals);
            store.accept(all);
        } else if (!proposals.isEmpty()) {
            store.accept(proposals);
        }
    }

    /// Proposes all deferred entries.
    void release() {
        propose(List.of());
    }

    private @Nullable List<Proposal> take() {
        if (deferred == null) {
            return null;
        }
        lock.lock();
        try {
            List<Proposal> all = deferred;
            deferred = null;
            return all;
        } finally {
            lock.unlock();
        }
    }
}
