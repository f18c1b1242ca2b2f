package io.quorate.sql.lock.host;

import io.quorate.common.env.Env;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Slack;
import io.quorate.sql.lock.model.LockSpace;
import io.quorate.sql.lock.rpc.LockNews;
import io.quorate.sql.lock.rpc.LockSync;
import io.quorate.sql.lock.rpc.LockSync.Reply;
import io.quorate.tso.api.LockAuthority;
import io.quorate.tso.api.LockAuthority.Lease;
import io.quorate.tso.api.LockAuthority.Reading;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.WaitGraph.Blocker;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Drives the [LockTable] of one space while this node leads the oracle. Every report first confirms the leadership.
/// No mutex is held during replication.
public final class LockHost {
    private final LockSpace space;
    private final Env env;
    private final LockAuthority authority;
    private final TermStart termStart;
    private final BiConsumer<NodeId, LockNews> tell;
    private final ReentrantLock lock = new ReentrantLock();
    private final AtomicBoolean isRemoving = new AtomicBoolean();

    /// Of the last term in which this node led. Guarded by `lock`.
    private @Nullable LockTable table;

    /// The requests for a lease that may have its id, and are not in the table yet.
    private final AtomicInteger joining = new AtomicInteger();

    /// @param endedBy no transaction commits after this under any other lease that has been granted
    public record Leases(List<Lease> current, Timestamp endedBy) {}

    /// @param tell sends news to a node, without waiting
    public LockHost(
            LockSpace space,
            Env env,
            LockAuthority authority,
            TermStart termStart,
            BiConsumer<NodeId, LockNews> tell) {
        this.space = space;
        this.env = env;
        this.authority = authority;
        this.termStart = termStart;
        this.tell = tell;
    }

    /// The leases that were granted before this call. Null if this node is not the host, or is just granting one.
    public @Nullable Leases leases() {
        Reading reading = authority.now();
        LockTable current = reading == null ? null : tableOf(reading);
        return current == null || joining.get() > 0 ? null : update(current, LockTable::leases);
    }

    /// As [LockTable#leasedNodes]. Null if this node is not the host.
    public @Nullable List<NodeId> leasedNodes() {
        Reading reading = authority.now();
        LockTable current = reading == null ? null : tableOf(reading);
        return reading == null || current == null
                ? null
                : update(current, locks -> locks.leasedNodes(now(reading)));
    }

    /// Revokes the expired leases, as for a session that waits for a lock.
    public void revokeExpired() {
        Reading reading = authority.now();
        LockTable current = reading == null ? null : tableOf(reading);
        if (reading != null && current != null) {
            LockSync waiting =
                    new LockSync(
                            space,
                            LockSync.NO_LEASE,
                            reading.term(),
                            0,
                            0,
                            LockSync.Intent.PROCEED,
                            Map.of(),
                            null);
            List<Long> ending = update(current, locks -> locks.endLeases(waiting, now(reading)));
            if (!ending.isEmpty() && authority.change(reading.term(), List.of(), ending) != null) {
                update(
                        current,
                        locks -> {
                            locks.removed(ending);
                            return ending;
                        });
            }
        }
    }

    public Reply handle(NodeId from, LockSync sync) {
        int joins = sync.lease() == LockSync.NO_LEASE ? 1 : 0;
        joining.addAndGet(joins);
        try {
            return answer(from, sync);
        } finally {
            joining.addAndGet(-joins);
        }
    }

    private Reply answer(NodeId from, LockSync sync) {
        Reading reading = authority.now();
        LockTable current = reading == null ? null : tableOf(reading);
        if (reading == null || current == null) {
            return new Reply.NotHost();
        }
        if (sync.lease() == LockSync.NO_LEASE) {
            Lease lease = new Lease(reading.time().value(), from, space.code());
            return authority.change(reading.term(), List.of(lease), List.of()) == null
                    ? new Reply.NotHost()
                    : update(current, locks -> locks.join(lease, sync, now(reading)));
        }
        List<Long> ending = update(current, locks -> locks.endLeases(sync, now(reading)));
        boolean isSlow = Slack.nanos(env) > 0;
        if (isSlow && !ending.isEmpty() && isRemoving.compareAndSet(false, true)) {
            env.tasks().start("remove-lock-leases", () -> removeInBackground(current, ending));
        }
        boolean areRemoved =
                !isSlow
                        && !ending.isEmpty()
                        && authority.change(reading.term(), List.of(), ending) != null;
        return update(
                current,
                locks -> {
                    if (areRemoved) {
                        locks.removed(ending);
                    }
                    return locks.report(sync, now(reading));
                });
    }

    /// A report that waited for a slow write would let its own lease run out.
    private void removeInBackground(LockTable current, List<Long> ending) {
        try {
            if (authority.change(current.term(), List.of(), ending) != null) {
                update(
                        current,
                        locks -> {
                            locks.removed(ending);
                            return true;
                        });
            }
        } finally {
            isRemoving.set(false);
        }
    }

    /// As [LockTable#blockersOf].
    public List<Blocker> blockersOf(int session, boolean wholeQueue) {
        lock.lock();
        try {
            return table == null ? List.of() : table.blockersOf(session, wholeQueue);
        } finally {
            lock.unlock();
        }
    }

    private LockTable.Now now(Reading reading) {
        return new LockTable.Now(reading.time(), env.clock().nanos(), 2 * Slack.nanos(env));
    }

    /// Null if the leases cannot be read, or the term is over.
    private @Nullable LockTable tableOf(Reading reading) {
        LockTable known = install(reading, null);
        if (known != null) {
            return known;
        }
        List<Lease> inherited = authority.change(reading.term(), List.of(), List.of());
        return inherited == null ? null : install(reading, inherited);
    }

    private @Nullable LockTable install(Reading reading, @Nullable List<Lease> inherited) {
        lock.lock();
        try {
            if (inherited != null && (table == null || table.term() < reading.term())) {
                LockTable.Now start = termStart.of(reading.term(), now(reading));
                table = new LockTable(space, reading.term(), inherited, start);
            }
            return table != null && table.term() == reading.term() ? table : null;
        } finally {
            lock.unlock();
        }
    }

    private <T> T update(LockTable locks, Function<LockTable, T> change) {
        T result;
        Map<NodeId, LockNews> news;
        lock.lock();
        try {
            result = change.apply(locks);
            news = locks.takeNews();
        } finally {
            lock.unlock();
        }
        news.forEach(tell);
        return result;
    }
}
