package io.quorate.server.backup;

import io.quorate.sql.api.BackupService;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Runs the numbered parts of a job on several threads. The first failure ends all of them. They are platform threads,
/// since they compress and block on files.
final class Workers {
    private static final long POLL_NANOS = 20_000_000L;

    private final JobContext context;
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    Workers(JobContext context) {
        this.context = context;
    }

    interface Part {
        /// @param service connects when it is first used
        void run(int number, BackupService service) throws IOException;
    }

    /// Long parts ask this, and return early.
    boolean hasFailed() {
        return failure.get() != null;
    }

    /// Returns when all threads have ended.
    ///
    /// @param meanwhile runs on the calling thread many times a second
    void run(int parts, int threads, Part part, Runnable meanwhile) throws IOException {
        AtomicInteger next = new AtomicInteger();
        int count = Math.min(parts, threads);
        AtomicInteger running = new AtomicInteger(count);
        for (int thread = 0; thread < count; thread++) {
            ClusterLink link = new ClusterLink(context, thread, this::hasFailed);
            context.tasks()
                    .startLoop(
                            "backup-worker",
                            () -> {
                                try (link) {
                                    for (int number = next.getAndIncrement();
                                            number < parts && !hasFailed();
                                            number = next.getAndIncrement()) {
                                        part.run(number, link.service());
                                    }
                                } catch (IOException | RuntimeException | Error thrown) {
                                    failure.compareAndSet(null, thrown);
                                } finally {
                                    running.decrementAndGet();
                                }
                            });
        }
        while (running.get() > 0) {
            context.tasks().sleepNanos(POLL_NANOS);
            try {
                if (!hasFailed()) {
                    meanwhile.run();
                }
            } catch (RuntimeException thrown) {
                failure.compareAndSet(null, thrown);
            }
        }
        switch (failure.get()) {
            case null -> {}
            case IOException thrown -> throw thrown;
            case RuntimeException thrown -> throw thrown;
            case Throwable thrown -> throw (Error) thrown;
        }
    }
}
