package io.quorate.tests.cluster.patterns;

import io.quorate.testing.Tier;
import io.quorate.tests.cluster.patterns.ApplicationPattern.Invariant;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/// One run of a pattern on one database, in a schema of its own.
///
/// Each client sends a fixed number of requests, and goes on while there is maintenance left. So a backfill cannot end merely because
/// the requests have ceased. The first error ends the run.
final class PatternRun {
    private static final int CLIENTS = 6;

    /// A transaction of the maintenance counts as endless after this many requests beside it.
    private static final int REQUESTS_BESIDE_MAX = 3_000;

    private final int requestsPerClient = Tier.size(15, 150);
    private final int rounds = Tier.size(3, 15);

    private final ApplicationPattern pattern;
    private final List<String> urls;
    private final Random seeds;
    private final Queue<String> problems = new ConcurrentLinkedQueue<>();
    private final AtomicInteger requests = new AtomicInteger();

    /// Has a permit for each request that has ended since the maintenance last [waited][#awaitRequests].
    private final Semaphore recentRequests = new Semaphore(0);

    private volatile boolean hasMaintenanceLeft;

    /// @param urls of the nodes, among which the clients are divided
    PatternRun(ApplicationPattern pattern, List<String> urls, long seed) {
        this.pattern = pattern;
        this.urls = urls;
        seeds = new Random(seed);
        hasMaintenanceLeft = !pattern.maintenance().isEmpty();
    }

    /// Returns the errors of the clients or, if there were none, the invariants that do not hold.
    List<String> run(List<Invariant> invariants)
            throws SQLException, InterruptedException, ExecutionException {
        try (PatternClient owner = connect(0)) {
            owner.run("CREATE SCHEMA " + pattern.name());
            owner.run(expand(pattern.schema(), CLIENTS * requestsPerClient));
            runClients();
            if (problems.isEmpty()) {
                for (Invariant invariant : invariants) {
                    check(owner, invariant);
                }
            }
        }
        return List.copyOf(problems);
    }

    private void runClients() throws SQLException, InterruptedException, ExecutionException {
        List<PatternClient> clients = new ArrayList<>();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (int i = 0; i < CLIENTS; i++) {
                clients.add(connect(i));
            }
            List<Future<?>> tasks = new ArrayList<>();
            for (PatternClient client : clients) {
                tasks.add(threads.submit(() -> sendRequests(client)));
            }
            if (hasMaintenanceLeft) {
                maintain();
            }
            for (Future<?> task : tasks) {
                task.get();
            }
        }
    }

    /// Closes the client at the end, which also releases the locks of a failed request.
    private void sendRequests(PatternClient client) {
        try (client) {
            for (int sent = 0;
                    problems.isEmpty() && (sent < requestsPerClient || hasMaintenanceLeft);
                    sent++) {
                pattern.request().send(client);
                requests.incrementAndGet();
                recentRequests.release();
                if (hasMaintenanceLeft && recentRequests.availablePermits() > REQUESTS_BESIDE_MAX) {
                    problems.add(
                            "the maintenance does not end beside %d requests"
                                    .formatted(REQUESTS_BESIDE_MAX));
                }
            }
        } catch (SQLException error) {
            note(error);
        } catch (RuntimeException failure) {
            problems.add(failure.toString());
            throw failure;
        } finally {
            // The maintenance must not wait for a client that has stopped.
            recentRequests.release(CLIENTS);
        }
    }

    /// Runs each round through the next node.
    private void maintain() throws InterruptedException {
        try {
            for (int round = 1; round <= rounds; round++) {
                try (PatternClient client = connect(round)) {
                    for (String transaction : pattern.maintenance()) {
                        if (!awaitRequests()) {
                            return;
                        }
                        client.begin();
                        for (String sql : transaction.split(";", -1)) {
                            client.run(sql.replace("{round}", Integer.toString(round)));
                        }
                        client.commit();
                    }
                }
            }
        } catch (SQLException error) {
            note(error);
        } finally {
            hasMaintenanceLeft = false;
        }
    }

    /// Waits until the requests flow. Returns false if the run has failed.
    private boolean awaitRequests() throws InterruptedException {
        recentRequests.drainPermits();
        if (problems.isEmpty()) {
            recentRequests.acquire(CLIENTS);
        }
        return problems.isEmpty();
    }

    private void note(SQLException error) {
        problems.add(
                "%s after %d requests: %s"
                        .formatted(error.getSQLState(), requests.get(), error.getMessage()));
    }

    private void check(PatternClient owner, Invariant invariant) throws SQLException {
        String actual = owner.value(expand(invariant.actual(), requests.get())).toString();
        String expected = owner.value(expand(invariant.expected(), requests.get())).toString();
        if (!actual.equals(expected)) {
            problems.add("%s is %s instead of %s".formatted(invariant.actual(), actual, expected));
        }
    }

    private String expand(String sql, int requestCount) {
        return sql.replace("{requests}", Integer.toString(requestCount))
                .replace("{rounds}", Integer.toString(rounds));
    }

    private PatternClient connect(int number) throws SQLException {
        return new PatternClient(urls.get(number % urls.size()), pattern.name(), seeds.nextLong());
    }
}
