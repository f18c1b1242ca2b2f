package io.quorate.tools.slt;

import io.quorate.tools.CommandSessions;
import io.quorate.tools.SavedText;
import java.io.IOException;
import java.io.PrintWriter;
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

/// Runs files over several connections at once. Each file has a session and a schema of its own,
/// so that no table, setting or open transaction reaches another file.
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
            for (SltSource.Script script = open.poll(); script != null; script = open.poll()) {
                statement.execute("CREATE SCHEMA " + schema);
                SltResult result = run(script, schema);
                // If the server is gone, this ends the run before the journal takes the file for
                // done.
                try {
                    statement.execute("DROP SCHEMA IF EXISTS " + schema + " CASCADE");
                } catch (SQLException error) {
                    throw new SQLException(
                            "after " + script.name() + ": " + error.getMessage(),
                            error.getSQLState(),
                            error);
                }
                report(script, result);
            }
        }
    }

    private SltResult run(SltSource.Script script, String schema) throws SQLException {
        return switch (script.read()) {
            case SavedText.Decoded(String text) -> run(script.name(), text, schema);
            case SavedText.Unreadable(int line, String reason) ->
                    new SltResult(
                            SltReport.ofBadFile(
                                    script.name(),
                                    List.of(new SltReport.Failure(line, "", reason))),
                            0);
        };
    }

    private SltResult run(String file, String text, String schema) throws SQLException {
        try (Connection connection = CommandSessions.open(url, new Properties());
                Statement statement = connection.createStatement()) {
            statement.execute("SET search_path = " + schema);
            long start = System.nanoTime();
            SltReport report = new SltRunner(connection, failuresKept, splitSeed).run(file, text);
            return new SltResult(report, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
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
