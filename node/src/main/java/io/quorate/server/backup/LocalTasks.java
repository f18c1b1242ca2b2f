package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Promise;
import io.quorate.common.memory.HeapBudget;
import io.quorate.common.memory.MemoryPool;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs [BackupTask]s in the driver's process, as many at once as `parallel` and memory allow. Their threads are platform
/// threads, since they compress and block on files. For the driver's thread, which the end of a task unparks.
final class LocalTasks implements AutoCloseable {
    private final JobContext context;
    private final BackupLocation location;
    private final MemoryPool memory;
    private final Deque<Pending> waiting = new ArrayDeque<>();
    private final Deque<ClusterLink> idle = new ArrayDeque<>();
    private final List<Running> running = new ArrayList<>();
    private volatile boolean isClosed;

    /// @param callback takes the output, on the driver's thread
    record Pending(BackupTask task, Consumer<ByteSlice> callback) {}

    private record Running(Pending pending, ClusterLink link, Promise<Result> result) {}

    private record Result(ByteSlice output, @Nullable Throwable failure) {}

    LocalTasks(JobContext context, BackupLocation location) {
        this.context = context;
        this.location = location;
        memory =
                Objects.requireNonNullElseGet(
                        context.gateways().memory(), () -> HeapBudget.ofThisProcess().backups());
        for (int gateway = 0; gateway < context.parallel(); gateway++) {
            idle.add(new ClusterLink(context, gateway, () -> isClosed));
        }
    }

    void add(Pending pending) {
        waiting.add(pending);
    }

    int size() {
        return waiting.size() + running.size();
    }

    /// Runs the callbacks of the tasks that have ended, or throws their failure, and starts others. Returns whether any had ended.
    boolean advance() throws IOException {
        List<Running> ended = running.stream().filter(each -> each.result().isDone()).toList();
        for (Running each : ended) {
            running.removeIf(other -> other == each);
            idle.add(each.link());
            Result result = each.result().await();
            switch (result.failure()) {
                case null -> each.pending().callback().accept(result.output());
                case IOException thrown -> throw thrown;
                case RuntimeException thrown -> throw thrown;
                case Throwable thrown -> throw (Error) thrown;
            }
        }
        while (!waiting.isEmpty() && !idle.isEmpty()) {
            long bytes = waiting.getFirst().task().bufferBytes();
            if (running.isEmpty()) {
                memory.force(bytes);
            } else if (!memory.tryTake(bytes, bytes)) {
                break;
            }
            start(new Running(waiting.removeFirst(), idle.removeFirst(), new Promise<>()), bytes);
        }
        return !ended.isEmpty();
    }

    private void start(Running task, long bytes) {
        Thread driver = Thread.currentThread();
        context.tasks()
                .startLoop(
                        "backup-worker",
                        () -> {
                            try {
                                task.result()
                                        .complete(
                                                new Result(
                                                        task.pending()
                                                                .task()
                                                                .run(
                                                                        location,
                                                                        task.link().service(),
                                                                        context.random()),
                                                        null));
                            } catch (IOException | RuntimeException | Error thrown) {
                                task.result().complete(new Result(ByteSlice.EMPTY, thrown));
                            } finally {
                                memory.release(bytes);
                                LockSupport.unpark(driver);
                            }
                        });
        running.add(task);
    }

    /// Waits for the running tasks, which fail at their next call to the cluster.
    @Override
    public void close() {
        isClosed = true;
        for (Running each : running) {
            each.result().await();
            each.link().close();
        }
        idle.forEach(ClusterLink::close);
    }
}
