package io.quorate.tools.tpcc;

import io.quorate.tools.tpcc.Terminal.Completed;
import java.io.PrintWriter;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// One run: clients in a closed loop, dealt out over the servers. The first error that is no conflict ends it.
public final class Driver {
    private final Config config;

    /// Opens when the time is up or a client has failed.
    private final CountDownLatch stop = new CountDownLatch(1);

    private final CountDownLatch clientsEnded;

    /// @param urls one for each server
    /// @param transactions after which a client stops early
    public record Config(
            List<String> urls,
            int clients,
            int warmUpSeconds,
            int seconds,
            long transactions,
            long seed) {
        public Config {
            if (clients < 1 || seconds < 1 || transactions < 1) {
                throw new IllegalArgumentException(
                        "--clients, --seconds and --transactions are 1 or more");
            }
            if (warmUpSeconds < 0) {
                throw new IllegalArgumentException("--warm-up is 0 or more, not " + warmUpSeconds);
            }
        }
    }

    public Driver(Config config) {
        this.config = config;
        clientsEnded = new CountDownLatch(config.clients());
    }

    /// Prints a line when the warm-up is over, and then a table of the transactions that ended in the measured time.
    public void run(PrintWriter out) throws SQLException, InterruptedException {
        Scale scale;
        try (Session session = new Session(config.urls().getFirst())) {
            scale = Scale.read(session);
        }
        SplittableRandom seeds = new SplittableRandom(config.seed());
        List<Future<List<Completed>>> clients = new ArrayList<>();
        long start = System.nanoTime();
        long end;
        try (ExecutorService threads = Executors.newFixedThreadPool(config.clients())) {
            try {
                for (int client = 0; client < config.clients(); client++) {
                    int number = client;
                    long seed = seeds.nextLong();
                    clients.add(threads.submit(() -> runClient(scale, number, seed)));
                }
                start += TimeUnit.SECONDS.toNanos(config.warmUpSeconds());
                if (!clientsEnded.await(start - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    out.printf(
                            "Measuring %d clients on %d warehouses.%n",
                            config.clients(), scale.warehouses());
                    out.flush();
                    clientsEnded.await(config.seconds(), TimeUnit.SECONDS);
                }
                end = System.nanoTime();
            } finally {
                stop.countDown();
            }
        }
        report(out, collect(clients), start, end);
    }

    private List<Completed> runClient(Scale scale, int number, long seed) throws SQLException {
        String url = config.urls().get(number % config.urls().size());
        try (Terminal terminal = new Terminal(url, scale, number, seed)) {
            List<Completed> completed = new ArrayList<>();
            while (stop.getCount() > 0 && completed.size() < config.transactions()) {
                completed.add(terminal.runNext());
            }
            return completed;
        } catch (SQLException | RuntimeException failure) {
            stop.countDown();
            throw failure;
        } finally {
            clientsEnded.countDown();
        }
    }

    private static List<Completed> collect(List<Future<List<Completed>>> clients)
            throws InterruptedException {
        List<Completed> all = new ArrayList<>();
        for (Future<List<Completed>> client : clients) {
            try {
                all.addAll(client.get());
            } catch (ExecutionException failure) {
                Throwable cause = failure.getCause();
                throw new IllegalStateException(
                        cause == null ? failure.getMessage() : cause.getMessage(), cause);
            }
        }
        return all;
    }

    private static void report(
            PrintWriter out, List<Completed> all, long startNanos, long endNanos) {
        List<Completed> measured =
                all.stream()
                        .filter(one ->
                                one.endNanos() - startNanos >= 0 && endNanos - one.endNanos() >= 0)
                        .toList();
        if (measured.isEmpty()) {
            throw new IllegalStateException("no transaction ended in the measured time");
        }
        double seconds = (endNanos - startNanos) / 1e9;
        out.printf(
                "%-12s %9s %11s %8s %9s %9s%n",
                "transaction", "count", "per second", "retries", "p50 ms", "p99 ms");
        for (TransactionType type : TransactionType.values()) {
            printRow(
                    out,
                    type.label,
                    measured.stream().filter(one -> one.type() == type).toList(),
                    seconds);
        }
        printRow(out, "all", measured, seconds);
        out.flush();
    }

    private static void printRow(
            PrintWriter out, String label, List<Completed> completed, double seconds) {
        long[] latencies = completed.stream().mapToLong(Completed::latencyNanos).sorted().toArray();
        out.printf(
                Locale.ROOT,
                "%-12s %9d %11.1f %8d %9s %9s%n",
                label,
                latencies.length,
                latencies.length / seconds,
                completed.stream().mapToLong(Completed::retries).sum(),
                millis(latencies, 0.5),
                millis(latencies, 0.99));
    }

    private static String millis(long[] sortedNanos, double quantile) {
        return sortedNanos.length == 0
                ? "-"
                : String.format(
                        Locale.ROOT,
                        "%.2f",
                        sortedNanos[(int) Math.ceil(quantile * sortedNanos.length) - 1] / 1e6);
    }
}
