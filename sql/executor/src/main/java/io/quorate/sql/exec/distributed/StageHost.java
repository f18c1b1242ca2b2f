package io.quorate.sql.exec.distributed;

import io.quorate.common.env.NodeId;
import io.quorate.sql.exec.spill.ShuffleOutput;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// What a node does for the queries of all gateways.
final class StageHost {
    /// So late a request may come.
    private static final long LATE_NANOS = 10_000_000_000L;

    private final StageTask.Surroundings around;
    private final Semaphore turns;
    private final ReentrantLock lock = new ReentrantLock();

    /// Guarded by `lock`.
    private final Map<Long, HostedQuery> queries = new TreeMap<>();

    /// @param tasksAtOnce others wait for their turn
    StageHost(StageTask.Surroundings around, int tasksAtOnce) {
        this.around = around;
        this.turns = new Semaphore(tasksAtOnce);
    }

    /// Begins to answer the gateways.
    void start() {
        around.env().network().serve(StageWire.SERVICE, this::handle);
    }

    /// For how many queries there may be something.
    long queryCount() {
        lock.lock();
        try {
            return queries.values().stream().filter(query -> !query.isOver()).count();
        } finally {
            lock.unlock();
        }
    }

    private StageReply handle(NodeId from, StageRequest request) {
        boolean isKnownAfterwards =
                request instanceof StageRequest.Run || request instanceof StageRequest.Forget;
        HostedQuery query = find(request.query(), isKnownAfterwards);
        if (query == null) {
            return new StageReply.Unknown();
        }
        return switch (request) {
            case StageRequest.Run run -> query.run(run);
            case StageRequest.Fetch fetch -> query.fetch(fetch);
            case StageRequest.Keep _ -> {
                query.heard();
                yield new StageReply.Noted();
            }
            case StageRequest.Forget _ -> {
                query.end();
                yield new StageReply.Noted();
            }
        };
    }

    /// Holds an output that this node made for its own query, until it is [let go][#letGo].
    void hold(TaskId task, ShuffleOutput output) {
        HostedQuery query = find(task.query(), true);
        if (query != null) {
            query.hold(task, output);
        }
    }

    void letGo(TaskId task) {
        HostedQuery query = find(task.query(), false);
        if (query != null) {
            query.letGo(task);
        }
    }

    private @Nullable HostedQuery find(long number, boolean isMade) {
        lock.lock();
        try {
            HostedQuery known = queries.get(number);
            if (known != null || !isMade) {
                return known;
            }
            HostedQuery query = new HostedQuery(around, turns);
            queries.put(number, query);
            around.env()
                    .tasks()
                    .start(
                            "query in stages",
                            () -> {
                                if (query.awaitEnd()) {
                                    // What was sent before may arrive after.
                                    around.env().tasks().sleepNanos(LATE_NANOS);
                                }
                                remove(number);
                            });
            return query;
        } finally {
            lock.unlock();
        }
    }

    private void remove(long number) {
        lock.lock();
        try {
            queries.remove(number);
        } finally {
            lock.unlock();
        }
    }
}
