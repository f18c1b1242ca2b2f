package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.Promise;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.HeapBudget;
import io.quorate.common.memory.MemoryPool;
import io.quorate.server.backup.format.BackupFormat;
import io.quorate.sql.QuorateSql;
import io.quorate.sql.internal.backup.JobControl;
import io.quorate.sql.internal.job.JobResources;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the [BackupTask]s that are offered to this node, with its own credentials and keys. It declines a task that it cannot
/// do, for any reason. The driver then runs it, and reports the error if it has one too.
public final class NodeTasks {
    private static final Logger log = LoggerFactory.getLogger(NodeTasks.class);

    /// After a failure, the job's tasks are declined for so long.
    private static final long PAUSE_NANOS = 30_000_000_000L;

    private static final long MEMORY_POLL_NANOS = 100_000_000L;
    private static final int MEMORY_POLLS_MAX = 300;

    private final Env env;
    private final QuorateSql sql;
    private final MemoryPool memory;
    private final Map<String, Opener> locations = new ConcurrentHashMap<>();

    /// Called for each job, so that new credentials and keys need no restart.
    public interface Opener {
        BackupLocation open() throws IOException;
    }

    private record Failure(String problem, long nanos) {}

    public NodeTasks(Env env, QuorateSql sql, HeapBudget heap) {
        this.env = env;
        this.sql = sql;
        memory = heap.backups();
        sql.jobs().serve(JobControl.TASK, this::handle);
    }

    /// Accepts tasks for the storage of that name from now on.
    public void allow(String name, Opener location) {
        locations.put(name, location);
    }

    public OwnNode ownNode(Cancellation cancellation) {
        return new OwnNode(env, sql, memory, cancellation);
    }

    private ByteSlice handle(ByteSlice input, JobResources resources) {
        BackupTask.Offer offer = Codecs.decode(BackupTask.Offer.CODEC, input);
        Opener opener = locations.get(offer.location());
        return Codecs.encode(
                BackupTask.Answer.CODEC,
                opener == null
                        ? new BackupTask.Declined(null)
                        : run(offer.task(), resources.get(Access.class, () -> new Access(opener))));
    }

    private BackupTask.Answer run(BackupTask task, Access access) {
        Failure failure = access.failure;
        if (failure != null && env.clock().nanos() - failure.nanos() < PAUSE_NANOS) {
            return declined(failure.problem());
        }
        long bytes = task.bufferBytes();
        for (int polls = 0; !memory.tryTake(bytes, bytes); polls++) {
            if (polls == MEMORY_POLLS_MAX || memory.heldBytes() == 0) {
                return declined("not enough memory");
            }
            Cancellation.sleep(env, MEMORY_POLL_NANOS);
            Cancellation.check();
        }
        Cancellation cancellation = new Cancellation();
        Promise<BackupTask.Answer> answer = new Promise<>();
        env.tasks()
                .startLoop(
                        "backup-task",
                        () -> {
                            try {
                                env.tasks()
                                        .attempt(
                                                "backup-task",
                                                () ->
                                                        answer.complete(
                                                                attempt(
                                                                        task,
                                                                        access,
                                                                        cancellation)));
                            } finally {
                                memory.release(bytes);
                                answer.complete(declined("an internal error; see its log"));
                            }
                        });
        try {
            return Cancellation.await(answer);
        } finally {
            cancellation.cancel("the task is no longer needed");
        }
    }

    private BackupTask.Answer attempt(BackupTask task, Access access, Cancellation cancellation) {
        JobContext context =
                JobContext.of(
                        ownNode(cancellation),
                        env.tasks(),
                        env.clock(),
                        env.random(),
                        1,
                        log::info);
        access.users.incrementAndGet();
        try (ClusterLink link = new ClusterLink(context, 0, cancellation::isCancelled)) {
            return new BackupTask.Done(task.run(access.open(task), link.service(), env.random()));
        } catch (IOException | QuorateException | IllegalArgumentException thrown) {
            String problem =
                    thrown instanceof QuorateException error ? error.message() : thrown.toString();
            if (!cancellation.isCancelled()) {
                log.warn("backup task is declined reason=\"{}\"", problem);
                access.failure = new Failure(problem, env.clock().nanos());
            }
            return declined(problem);
        } finally {
            access.close();
        }
    }

    private BackupTask.Answer declined(String problem) {
        return new BackupTask.Declined("node " + env.node().value() + ": " + problem);
    }

    /// The location that the tasks of one job share. A task that waits for the storage may outlive its job.
    private static final class Access implements JobResources.Resource {
        private final Opener opener;
        private final ReentrantLock lock = new ReentrantLock();

        /// The job and its running tasks.
        private final AtomicInteger users = new AtomicInteger(1);

        private @Nullable BackupLocation location; // guarded by lock
        private volatile @Nullable String markedFolder;
        private volatile @Nullable Failure failure;

        Access(Opener opener) {
            this.opener = opener;
        }

        BackupLocation open(BackupTask task) throws IOException {
            BackupLocation opened;
            lock.lock();
            try {
                opened = location == null ? opener.open() : location;
                location = opened;
            } finally {
                lock.unlock();
            }
            if (!opened.storage().isRemote()) {
                throw new IOException(opened.storage() + " is a directory");
            }
            if (task instanceof ExportTask export) {
                if (export.backup().format() != BackupFormat.INDEXED) {
                    throw new QuorateException(
                            ErrorCode.PROTOCOL_VIOLATION, "a flat backup cannot be written");
                }
                if (!export.backup().folder().equals(markedFolder)) {
                    opened.storage().read(opened.open(export.backup()).folder(), StartMarker.FILE);
                    markedFolder = export.backup().folder();
                }
            }
            return opened;
        }

        /// Closes the location after its last user.
        @Override
        public void close() {
            if (users.decrementAndGet() > 0) {
                return;
            }
            lock.lock();
            try {
                if (location != null) {
                    location.close();
                }
            } catch (IOException thrown) {
                log.warn("backup location is not closed reason=\"{}\"", thrown.toString());
            } finally {
                location = null;
                lock.unlock();
            }
        }
    }
}
