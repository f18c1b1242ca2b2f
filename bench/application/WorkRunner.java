import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.atomic.AtomicLong;

/// Runs one kind of work on one system, and sums up its answers.
final class WorkRunner {
    /// Sums over all statements so far. They do not depend on which client got which row.
    record Answers(long rows, long hash) {}

    private final WorkKind kind;
    private final Server server;
    private final Executor threads;
    private final List<Client> clients = new ArrayList<>();
    private final AtomicLong rows = new AtomicLong();
    private final AtomicLong hash = new AtomicLong();

    WorkRunner(WorkKind kind, Server server, Executor threads) {
        this.kind = kind;
        this.server = server;
        this.threads = threads;
    }

    /// Spreads the clients over the ports, beginning with the first.
    void connect(List<String> ports) throws SQLException {
        clients.clear();
        for (int i = 0; i < kind.clients(); i++) {
            clients.add(
                    server.session(
                            ports.get(i % ports.size()),
                            kind.schema(),
                            kind.mode(),
                            i / ports.size()));
        }
    }

    void prepare(WorkKind.Run run) throws SQLException {
        execute(clients.getFirst(), run.prepare());
    }

    /// Executes the repeats of a prepared run, and returns the nanoseconds that they took.
    long time(WorkKind.Run run) throws SQLException, InterruptedException {
        Queue<List<Sql>> pending = new ConcurrentLinkedQueue<>(run.repeats());
        if (clients.size() == 1) {
            return drain(clients.getFirst(), pending);
        }
        CompletionService<Long> running = new ExecutorCompletionService<>(threads);
        long start = System.nanoTime();
        clients.forEach(client -> running.submit(() -> drain(client, pending)));
        try {
            for (int i = 0; i < clients.size(); i++) {
                running.take().get();
            }
        } catch (ExecutionException e) {
            throw new SQLException(kind.name() + ": a client failed", e.getCause());
        }
        return System.nanoTime() - start;
    }

    /// Adds the final contents to the answers.
    void check() throws SQLException {
        execute(clients.getFirst(), new Generator(kind.workload(), 0).fillAll(kind.check()));
    }

    Answers answers() {
        return new Answers(rows.get(), hash.get());
    }

    private long drain(Client client, Queue<List<Sql>> pending) throws SQLException {
        long nanos = 0;
        for (List<Sql> next = pending.poll(); next != null; next = pending.poll()) {
            nanos += execute(client, next);
        }
        return nanos;
    }

    private long execute(Client client, List<Sql> statements) throws SQLException {
        long nanos = 0;
        for (Sql sql : statements) {
            Client.Outcome outcome = client.run(List.of(sql));
            nanos += outcome.nanos();
            rows.addAndGet(outcome.rows());
            hash.addAndGet(outcome.hash());
        }
        return nanos;
    }
}
