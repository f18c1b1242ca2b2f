package io.quorate.sql.exec.distributed;

import io.quorate.common.env.NodeId;
import io.quorate.common.limit.Permits;
import io.quorate.common.metrics.Limiter;
import io.quorate.sql.exec.spill.ShuffleOutput;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;

/// What a node does for the queries of all gateways.
final class StageHost {
    /// So late a request may come.
    private static final long LATE_NANOS = 10_000_000_000L;

    private final StageTask.Surroundings around;
    private final Permits turns;
    private final Map<Long, HostedQuery> queries = new ConcurrentSkipListMap<>();

    /// @param tasksAtOnce others wait for their turn
    StageHost(StageTask.Surroundings around, int tasksAtOnce) {
        this.around = around;
        this.turns = new Permits(around.env(), Limiter.STAGE_TASKS, tasksAtOnce);
    }

    /// Begins to answer the gateways.
    void start() {
        around.env().network().serve(StageWire.SERVICE, this::handle);
    }

    /// For how many queries there may be something.
    long queryCount() {
        return queries.values().stream().filter(query -> !query.isOver()).count();
    }

    private StageReply handle(NodeId from, StageRequest request) {
        boolean isKnownAfterwards =
                request instanceof StageRequest.Run || request instanceof StageRequest.Forget;
        HostedQuery query =
                isKnownAfterwards ? open(request.query()) : queries.get(request.query());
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
        open(task.query()).hold(task, output);
    }

    void letGo(TaskId task) {
        HostedQuery query = queries.get(task.query());
        if (query != null) {
            query.letGo(task);
        }
    }

    /// The query's part on this node, created at its first use.
    private HostedQuery open(long number) {
        HostedQuery created = new HostedQuery(around, turns);
        HostedQuery known = queries.putIfAbsent(number, created);
        if (known != null) {
            return known;
        }
        around.env().tasks().start("query in stages", () -> removeAtEnd(number, created));
        return created;
    }

    private void removeAtEnd(long number, HostedQuery query) {
        if (query.awaitEnd()) {
            // A request that arrives late must find the query ended, and not create it again.
            around.env().tasks().sleepNanos(LATE_NANOS);
        }
        queries.remove(number);
    }
}
