package io.quorate.tools.slt;

import io.quorate.tools.CommandSessions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Reader;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Runs files over several connections at once. Each connection works in a schema of its own, which is
/// made anew, so that files that create the same tables do not meet.
final class SltCampaign {
    private final String url;
    private final int failuresKept;
    private final @Nullable Long splitSeed;
    private final SltJournal journal;
    private final PrintWriter out;
    private final SltSummary summary;
    private final Queue<SltSource.Script> open;
    private int reported;
    private final int files;

    SltCampaign(
            String url,
            int failuresKept,
            @Nullable Long splitSeed,
            SltJournal journal,
            SltSummary summary,
            List<SltSource.Script> scripts,
            PrintWriter out) {
        this.url = url;
        this.failuresKept = failuresKept;
        this.splitSeed = splitSeed;
        this.journal = journal;
        this.summary = summary;
        this.out = out;
        open = new ConcurrentLinkedQueue<>(scripts);
        files = scripts.size();
    }

    /// Ends when all files ran, or throws the first thing that stopped a connection.
    void run(int connections) throws IOException, SQLException, InterruptedException {
        try (ExecutorService workers = Executors.newFixedThreadPool(connections)) {
            List<Future<?>> running = new ArrayList<>();
            for (int i = 1; i <= connections; i++) {
                // Of its own, too, where another campaign runs against the same server.
                String schema = "slt_" + ProcessHandle.current().pid() + "_" + i;
                running.add(
                        workers.submit(() -> {
                            work(schema);
                            return null;
                        }));
            }
            for (Future<?> worker : running) {
                await(worker);
            }
        }
    }

    private void await(Future<?> worker) throws IOException, SQLException, InterruptedException {
        try {
            worker.get();
        } catch (ExecutionException failed) {
            open.clear();
            switch (failed.getCause()) {
                case SQLException error -> throw error;
                case IOException error -> throw error;
                case null, default -> throw new IllegalStateException(failed.getCause());
            }
        }
    }

    private void work(String schema) throws IOException, SQLException {
        try (Connection connection = CommandSessions.open(url, new Properties());
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE SCHEMA " + schema);
            statement.execute("SET search_path = " + schema);
            SltRunner runner = new SltRunner(connection, failuresKept, splitSeed);
            for (SltSource.Script script = open.poll(); script != null; script = open.poll()) {
                long start = System.nanoTime();
                SltReport report;
                try (Reader source = script.open()) {
                    report = runner.run(script.name(), source);
                }
                long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
                report(script, new SltResult(report, millis));
            }
            statement.execute("DROP SCHEMA " + schema + " CASCADE");
        }
    }

    private synchronized void report(SltSource.Script script, SltResult result) throws IOException {
        journal.add(result);
        summary.add(script.folder(), result);
        reported++;
        out.printf(
                "[%d/%d] %s, %,d/s%n", reported, files, result.report().summary(), result.rate());
        result.report().details().forEach(out::println);
        out.flush();
    }
}
