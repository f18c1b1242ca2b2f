package io.quorate.sql.exec.distributed;

import io.quorate.common.check.InvariantBroken;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.env.Trace;
import io.quorate.common.error.InternalErrors;
import io.quorate.common.limit.Permits;
import io.quorate.common.memory.MemoryAccount;
import io.quorate.common.memory.StatementMemory;
import io.quorate.common.trace.BlockCounter;
import io.quorate.common.trace.TraceLevel;
import io.quorate.sql.exec.spill.ShuffleOutput;
import io.quorate.sql.internal.job.TaskGroup;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a node holds for one query: its tasks and their outputs, until the gateway says that it is over or
/// says nothing for too long.
final class HostedQuery {
    private static final Logger log = LoggerFactory.getLogger(HostedQuery.class);

    /// How long the question how far a task is may wait for its end.
    private static final long PATIENCE_NANOS = 500_000_000L;

    /// Gateways speak several times as often.
    private static final long SILENCE_NANOS = 30_000_000_000L;

    /// For one answer to a [StageRequest.Fetch].
    private static final long FETCH_BYTES = 1L << 20;

    private final StageTask.Surroundings around;
    private final Env env;
    private final Permits turns;

    /// The keys that finished tasks have read. The next reply takes them to the gateway.
    private final AtomicLong unreportedKeys = new AtomicLong();

    /// The same for their blocks, if the gateway counts those.
    private final BlockCounter unreportedBlocks = new BlockCounter();

    private final Promise<Boolean> end = new Promise<>();
    private final TaskGroup<TaskId, StageReply> tasks;
    private volatile long heardNanos;

    /// The thread that removes an output closes it.
    private final Map<TaskId, ShuffleOutput> outputs = new ConcurrentHashMap<>();

    /// Held from the removal of an output until it is closed.
    private final ReentrantLock closing = new ReentrantLock();

    /// @param turns of the node's tasks
    HostedQuery(StageTask.Surroundings around, Permits turns) {
        this.around = around;
        this.env = around.env();
        this.turns = turns;
        this.tasks =
                new TaskGroup<>(
                        env,
                        "stage task",
                        new StageReply.Failed("the query is over"),
                        HostedQuery::replyTo);
        this.heardNanos = env.clock().nanos();
    }

    void heard() {
        heardNanos = env.clock().nanos();
    }

    void end() {
        end.complete(true);
        tasks.end();
    }

    boolean isOver() {
        return end.isDone();
    }

    /// Waits until it is over and deletes what there is. Answers whether the gateway said so.
    boolean awaitEnd() {
        long left = SILENCE_NANOS;
        while (left > 0 && end.await(env, left) == null) {
            left = heardNanos + SILENCE_NANOS - env.clock().nanos();
        }
        boolean isTold = isOver();
        end();
        outputs.keySet().forEach(this::letGo);
        return isTold;
    }

    /// Begins the task if it is new, and waits a little for its end.
    StageReply run(StageRequest.Run request) {
        heard();
        boolean countsBlocks = Trace.current().blocks() != null;
        tasks.start(request.task(), () -> carryOut(request, countsBlocks));
        StageReply reply = tasks.poll(request.task(), PATIENCE_NANOS);
        Trace.current().addKeysRead(unreportedKeys.getAndSet(0));
        Trace.current().addBlocks(unreportedBlocks.take());
        return reply == null ? new StageReply.Running() : reply;
    }

    private StageReply carryOut(StageRequest.Run request, boolean countsBlocks) {
        turns.acquire();
        try (MemoryAccount account = new MemoryAccount(around.memory().heap().clients())) {
            StageTask work = new StageTask(around, request.assignment());
            Trace trace = new Trace(TraceLevel.BREAKDOWN);
            trace.countBlocksInto(countsBlocks ? unreportedBlocks : null);
            StageTask.Result result =
                    trace.call(() -> new StatementMemory(account).call(work::run));
            unreportedKeys.addAndGet(trace.keysRead());
            if (result.output() != null) {
                around.outputs().increment();
                hold(request.task(), result.output());
            }
            return result.reply();
        } finally {
            turns.release();
        }
    }

    private static StageReply replyTo(Throwable failure) {
        return InternalErrors.isBug(failure)
                ? new StageReply.Crashed(InternalErrors.trace(failure))
                : new StageReply.Failed(failure.toString());
    }

    /// Keeps an output for other tasks to fetch. If the query ends meanwhile, either [#awaitEnd] finds the output or this method sees the end.
    void hold(TaskId id, ShuffleOutput output) {
        outputs.put(id, output);
        if (isOver()) {
            letGo(id);
        }
    }

    /// Deletes an output, or waits for the thread that does. Its files then no longer count against `temp_file_limit`.
    void letGo(TaskId id) {
        closing.lock();
        try {
            ShuffleOutput output = outputs.remove(id);
            if (output != null) {
                output.close();
            }
        } finally {
            closing.unlock();
        }
    }

    /// An output that cannot be read is as good as lost: its task is carried out again, elsewhere.
    StageReply fetch(StageRequest.Fetch request) {
        ShuffleOutput output = outputs.get(request.task());
        if (output == null) {
            return new StageReply.Unknown();
        }
        try {
            ShuffleOutput.Piece piece = output.read(request.part(), request.block(), FETCH_BYTES);
            return piece == null
                    ? new StageReply.Unknown()
                    : new StageReply.Rows(piece.blocks(), piece.isLast());
        } catch (RuntimeException | InvariantBroken failure) {
            if (!isOver() && !Cancellation.isWanted()) {
                log.warn("an output of {} is lost", request.task(), failure);
            }
            return new StageReply.Unknown();
        }
    }
}
