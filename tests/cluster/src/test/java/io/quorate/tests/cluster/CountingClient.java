package io.quorate.tests.cluster;

import io.quorate.tools.bank.SqlStates;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Writes to [Counters] through one node after the other, and notes what was acknowledged.
final class CountingClient {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final int number;
    private final List<String> urls;
    private final Notebook notebook;
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong unanswered = new AtomicLong();
    private long nextWrite;
    private long happened;

    /// See [Counters].
    private long fence;

    private int node;
    private volatile boolean stopping;
    private @Nullable Thread thread;
    private volatile @Nullable Throwable failure;

    CountingClient(int number, List<String> urls, Notebook notebook) {
        this.number = number;
        this.urls = urls;
        this.notebook = notebook;
        node = number % urls.size();
    }

    long acknowledged() {
        return acknowledged.get();
    }

    /// Writes whose answer was lost.
    long unanswered() {
        return unanswered.get();
    }

    void start() {
        stopping = false;
        thread =
                Thread.ofPlatform()
                        .daemon()
                        .name("client-" + number)
                        .uncaughtExceptionHandler((_, thrown) -> failure = thrown)
                        .start(this::run);
    }

    /// Ends after the write under way, once its outcome is known.
    void stop() throws InterruptedException {
        stopping = true;
        Thread running = thread;
        if (running != null) {
            running.join();
        }
        Throwable thrown = failure;
        if (thrown != null) {
            throw new AssertionError("client " + number + " ended", thrown);
        }
    }

    private void run() {
        while (!stopping) {
            try (Connection connection = DriverManager.getConnection(urls.get(node))) {
                while (!stopping) {
                    write(connection, nextWrite++);
                }
            } catch (SQLException error) {
                tryElsewhere(error);
            }
        }
    }

    private void tryElsewhere(SQLException error) {
        if (SqlStates.isUnavailable(error)) {
            node = (node + 1) % urls.size();
            LockSupport.parkNanos(PAUSE_NANOS);
        } else if (!SqlStates.isConflict(error)) {
            throw new AssertionError("no write of client " + number + " fails like this", error);
        }
    }

    private void write(Connection connection, long write) throws SQLException {
        boolean asked = false;
        try {
            connection.setAutoCommit(!Counters.isTransaction(write));
            asked = connection.getAutoCommit();
            Counters.write(connection, number, write, fence);
            if (!connection.getAutoCommit()) {
                asked = true;
                connection.commit();
            }
        } catch (SQLException error) {
            if (asked && !SqlStates.isRefusedCommit(error)) {
                unanswered.incrementAndGet();
                settle(write);
            }
            throw error;
        }
        acknowledged.incrementAndGet();
        happened(write);
    }

    private void happened(long write) {
        happened++;
        notebook.note(new Notebook.Line(number, write));
    }

    /// Finds out what became of a write that was not answered. Any other count than the two possible
    /// ones stays unexplained, and shows in the next check.
    private void settle(long write) {
        Await.until(
                "client " + number + " learns what became of its write " + write,
                () -> {
                    node = (node + 1) % urls.size();
                    try (Connection connection = DriverManager.getConnection(urls.get(node))) {
                        if (Counters.settle(connection, number, ++fence) == happened + 1) {
                            happened(write);
                        }
                        return true;
                    }
                });
    }
}
