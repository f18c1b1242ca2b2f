package io.quorate.server.node;

import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Slack;
import io.quorate.common.env.Tasks.Task;
import io.quorate.common.event.Events;
import io.quorate.pgwire.PgServer;
import io.quorate.raftstore.RaftStore;
import io.quorate.raftstore.internal.NodeHealth.State;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.internal.DrainWire;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes a node out of service before a stop: first readiness, then clients, then leadership and sequences. Nothing of it is stored, so
/// a restarted node serves again.
final class Drain {
    private static final Logger log = LoggerFactory.getLogger(Drain.class);
    private static final long POLL_NANOS = 20_000_000L;
    private static final long RESIGN_NANOS = 5_000_000_000L;
    private static final int RESIGN_ATTEMPTS = 6;

    /// For connections that were told to end: one may be in a commit.
    private static final int END_SECONDS = 10;

    private final Env env;
    private final RaftStore raft;
    private final QuorateSql sql;
    private final Supplier<@Nullable PgServer> clients;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile State state = State.LIVE;

    // Guarded by `lock`.
    private @Nullable Run run;
    private boolean isClosed;

    private record Run(Promise<Boolean> cancelled, Task task) {}

    /// @param clients null while the node does not listen
    Drain(Env env, RaftStore raft, QuorateSql sql, Supplier<@Nullable PgServer> clients) {
        this.env = env;
        this.raft = raft;
        this.sql = sql;
        this.clients = clients;
        env.metrics().gauge("quorate_server_draining", () -> isOn() ? 1 : 0);
    }

    /// LIVE, DRAINING or DRAINED.
    State state() {
        return state;
    }

    boolean isOn() {
        return state != State.LIVE;
    }

    /// Returns at once; false if the node is starting or stopping. A second drain replaces the periods of the first.
    boolean take(DrainWire.Request request) {
        lock.lock();
        try {
            PgServer server = clients.get();
            if (server == null || isClosed) {
                return false;
            }
            cancelRun();
            if (request.drains()) {
                state = State.DRAINING;
                note("is draining");
                Promise<Boolean> cancelled = new Promise<>();
                Task task = env.tasks().start("drain", () -> drain(server, request, cancelled));
                run = new Run(cancelled, task);
            } else if (isOn()) {
                raft.resume();
                sql.resume();
                server.admitClients();
                state = State.LIVE;
                note("serves again: the drain was cancelled");
            }
            return true;
        } finally {
            lock.unlock();
        }
    }

    void close() {
        lock.lock();
        try {
            isClosed = true;
            cancelRun();
        } finally {
            lock.unlock();
        }
    }

    private void cancelRun() {
        if (run != null) {
            run.cancelled().complete(true);
            run.task().join();
            run = null;
        }
    }

    private void drain(PgServer server, DrainWire.Request request, Promise<Boolean> cancelled) {
        if (cancelled.await(env, TimeUnit.SECONDS.toNanos(request.delaySeconds())) != null) {
            return;
        }
        server.drainClients();
        if (clientsRemain(server, request.connectionSeconds(), cancelled)) {
            warn(server, "busy connections end after their transactions");
            server.endClientsBetweenTransactions();
        }
        if (clientsRemain(server, request.transactionSeconds(), cancelled)) {
            warn(server, "open transactions are rolled back");
            server.endClientsNow();
        }
        if (clientsRemain(server, END_SECONDS, cancelled)) {
            warn(server, "connections do not end");
        }
        // Each attempt returns at once if nothing is left to hand over.
        for (int i = 0; i < RESIGN_ATTEMPTS && !cancelled.isDone(); i++) {
            raft.resign(Slack.stretch(env, RESIGN_NANOS));
        }
        if (!cancelled.isDone()) {
            // Last, because statements are forwarded to leaders and may claim sequences there.
            sql.resign(RESIGN_NANOS);
            note("is drained");
            state = State.DRAINED;
        }
    }

    /// Waits for the clients to leave. True if the time is over first; false after a cancel.
    private boolean clientsRemain(PgServer server, int seconds, Promise<Boolean> cancelled) {
        long deadlineNanos = env.clock().nanos() + TimeUnit.SECONDS.toNanos(seconds);
        while (!cancelled.isDone() && server.clientCount() > 0) {
            if (env.clock().nanos() - deadlineNanos >= 0) {
                return true;
            }
            cancelled.await(env, POLL_NANOS);
        }
        return false;
    }

    private void note(String predicate) {
        log.info("node {} node={}", predicate, env.node());
        Events.info(env, "drain", "node " + env.node().value() + " " + predicate);
    }

    private void warn(PgServer server, String outcome) {
        int count = server.clientCount();
        log.warn("drain timed out, {} connections={}", outcome, count);
        Events.warning(
                env,
                "drain",
                "the drain of node %d timed out: %s (%d)"
                        .formatted(env.node().value(), outcome, count));
    }
}
