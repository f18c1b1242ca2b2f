import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// The client of compare.sh. Its arguments are `validate`, or the addresses of the baseline, the control and the
/// candidate.
///
/// In a round, each workload has a turn of one or more pairs. In a pair, the three sides execute the same run, one
/// after the other in random order. No side ever does other work than the others, so their data and their compiled
/// code age alike.
final class Comparison {
    private static final Duration TURN = Duration.ofSeconds(1);
    private static final Duration IDLE_SAMPLE = Duration.ofSeconds(2);

    /// A workload's first pairs also read the counters. Every workload gets that many, however long it takes.
    private static final int COUNTED_PAIRS = 3;

    /// A workload leaves its time to the others once it has this many pairs, and ranges within the margin.
    private static final int ENOUGH_PAIRS = 40;

    private static final double ENOUGH_MARGIN = 0.02;

    private interface Step {
        void run(Side side) throws Exception;
    }

    private final ExecutorService threads =
            Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());
    private final List<Task> tasks = Task.select(Settings.words("KINDS"), threads);
    private final int seconds =
            Settings.number("MEASURE_SECONDS", Math.min(380, 90 * tasks.size()), 1);
    private final int delayMillis = Settings.number("DELAY_MS", 0, 0);
    private final Pair.Measure deciding =
            delayMillis == 0 ? Pair.Measure.CPU : Pair.Measure.ELAPSED;
    private final SplittableRandom random = new SplittableRandom(Settings.number("SEED", 1, 0));
    private final long startNanos = System.nanoTime();
    private final List<Side> sides = new ArrayList<>();
    private final Map<Side, Map<Side.Counter, Double>> idleCountsPerNano = new HashMap<>();
    private final Map<Task, List<Pair>> pairs = new LinkedHashMap<>();

    private Comparison() throws IOException {
        tasks.forEach(task -> pairs.put(task, new ArrayList<>()));
    }

    public static void main(String[] arguments) throws Exception {
        try {
            var comparison = new Comparison();
            System.exit(arguments[0].equals("validate") || comparison.run(arguments) ? 0 : 3);
        } catch (IllegalArgumentException | IllegalStateException e) {
            System.err.println("compare.sh: " + e.getMessage());
            for (Throwable cause = e.getCause(); cause != null; cause = cause.getCause()) {
                System.err.println("  " + cause);
            }
            System.exit(e instanceof IllegalArgumentException ? 2 : 1);
        }
    }

    /// Prints the report, and returns whether all of it is usable.
    private boolean run(String[] addresses) throws Exception {
        for (String name : List.of("baseline", "control", "candidate")) {
            sides.add(new Side(name, addresses[sides.size()]));
        }
        load();
        warmUp();
        sampleIdleCounts();
        measure();
        progress("Checking the tables");
        for (Task task : tasks) {
            onAllSides(task.name(), task::check);
            compareAnswers(task);
        }
        return new ComparisonReport(pairs, sides).print(deciding, delayMillis);
    }

    private void load() throws InterruptedException {
        progress("Loading");
        onAllSides("placement", Side::awaitPlacement);
        for (Workload data : tasks.stream().map(Task::data).distinct().toList()) {
            onAllSides(
                    "loading " + data.tables().keySet(),
                    side -> {
                        side.server.execute("RESET search_path");
                        side.server.load(data);
                    });
        }
    }

    /// Runs the sides at once, for a sixth of the time of the measurement and at least twice.
    private void warmUp() throws InterruptedException {
        progress("Warming up");
        long start = System.nanoTime();
        for (int round = 0;
                round < 2 || isWithin(start, Duration.ofSeconds(seconds).dividedBy(6));
                round++) {
            for (Task task : tasks) {
                long turnStart = System.nanoTime();
                do {
                    long seed = random.nextLong();
                    onAllSides(task.name(), side -> task.prepare(side, seed).time());
                } while (isWithin(turnStart, TURN.dividedBy(2)));
            }
        }
    }

    private void sampleIdleCounts() throws IOException, InterruptedException {
        for (Side side : sides) {
            side.clock.findThreads();
            side.settle();
            side.counters(); // The first request is slow.
        }
        Map<Side, Map<Side.Counter, Double>> rates = Collections.synchronizedMap(idleCountsPerNano);
        onAllSides(
                "counting",
                side -> {
                    long start = System.nanoTime();
                    Map<Side.Counter, Double> before = side.counters();
                    Thread.sleep(IDLE_SAMPLE);
                    long nanos = System.nanoTime() - start;
                    Map<Side.Counter, Double> counts = side.counters();
                    counts.replaceAll((counter, after) ->
                            (after - before.getOrDefault(counter, 0.0)) / nanos);
                    rates.put(side, counts);
                });
    }

    private void measure() throws IOException, SQLException, InterruptedException {
        long start = System.nanoTime();
        Duration limit = Duration.ofSeconds(seconds);
        List<Task> open = new ArrayList<>(tasks);
        for (int round = 1; !open.isEmpty(); round++) {
            progress("Round " + round + ", of " + open.size() + " workloads");
            Collections.shuffle(open, random);
            for (Task task : open) {
                if (isWithin(start, limit) || pairs.get(task).size() < COUNTED_PAIRS) {
                    takeTurn(task);
                }
            }
            open.removeIf(task ->
                    isWithin(start, limit)
                            ? isPrecise(pairs.get(task))
                            : pairs.get(task).size() >= COUNTED_PAIRS);
        }
    }

    private boolean isPrecise(List<Pair> measured) {
        return measured.size() >= ENOUGH_PAIRS
                && deciding.candidate(measured).margin() < ENOUGH_MARGIN
                && deciding.control(measured).margin() < ENOUGH_MARGIN;
    }

    private void takeTurn(Task task) throws IOException, SQLException, InterruptedException {
        for (Side side : sides) {
            side.awaitPlacement();
            side.clock.findThreads();
        }
        List<Pair> turn = new ArrayList<>();
        long start = System.nanoTime();
        do {
            turn.add(runPair(task, pairs.get(task).size() + turn.size() < COUNTED_PAIRS));
        } while (isWithin(start, TURN));
        for (Side side : sides) {
            if (!side.isPlaced()) {
                progress(
                        "Discarding a turn of "
                                + task.name()
                                + ": a leader of the "
                                + side.name
                                + " has moved");
                return;
            }
        }
        pairs.get(task).addAll(turn);
    }

    private Pair runPair(Task task, boolean isCounted) throws IOException, InterruptedException {
        long seed = random.nextLong();
        // Preparing all sides first keeps the measured runs close together.
        Map<Side, Task.Run> runs = Collections.synchronizedMap(new HashMap<>());
        onAllSides(
                task.name(),
                side -> {
                    runs.put(side, task.prepare(side, seed));
                    side.settle();
                });
        List<Side> order = new ArrayList<>(sides);
        Collections.shuffle(order, random);
        Map<Side, Pair.Cost> costs = new HashMap<>();
        for (Side side : order) {
            try {
                costs.put(
                        side,
                        isCounted
                                ? countAndTime(side, runs.get(side))
                                : time(side, runs.get(side)));
            } catch (SQLException e) {
                throw failure(task.name(), side, e);
            }
        }
        if (task.hasOneClient()) {
            compareAnswers(task);
        }
        return new Pair(costs.get(sides.get(0)), costs.get(sides.get(1)), costs.get(sides.get(2)));
    }

    private static Pair.Cost time(Side side, Task.Run run)
            throws IOException, SQLException, InterruptedException {
        long before = side.clock.nanos();
        long elapsed = run.time();
        return new Pair.Cost(side.settle() - before, elapsed, Map.of());
    }

    private Pair.Cost countAndTime(Side side, Task.Run run)
            throws IOException, SQLException, InterruptedException {
        long start = System.nanoTime();
        Map<Side.Counter, Double> before = side.counters();
        side.settle();
        Pair.Cost cost = time(side, run);
        long nanos = System.nanoTime() - start;
        Map<Side.Counter, Double> counts = new EnumMap<>(Side.Counter.class);
        side.counters()
                .forEach((counter, after) -> {
                    double idle = idleCountsPerNano.get(side).getOrDefault(counter, 0.0) * nanos;
                    counts.put(
                            counter, Math.max(0, after - before.getOrDefault(counter, 0.0) - idle));
                });
        return new Pair.Cost(cost.cpuNanos(), cost.elapsedNanos(), counts);
    }

    private void compareAnswers(Task task) {
        WorkRunner.Answers expected = task.answers(sides.getFirst());
        for (Side side : sides) {
            if (!task.answers(side).equals(expected)) {
                throw new IllegalStateException(
                        "%s: the %s gave other answers than the baseline: %s instead of %s"
                                .formatted(task.name(), side.name, task.answers(side), expected));
            }
        }
    }

    private void onAllSides(String what, Step step) throws InterruptedException {
        List<Callable<Side>> calls = new ArrayList<>();
        for (Side side : sides) {
            calls.add(() -> {
                step.run(side);
                return side;
            });
        }
        List<Future<Side>> results = threads.invokeAll(calls);
        for (int i = 0; i < sides.size(); i++) {
            try {
                results.get(i).get();
            } catch (ExecutionException e) {
                throw failure(what, sides.get(i), e.getCause());
            }
        }
    }

    private static IllegalStateException failure(String what, Side side, Throwable cause) {
        return new IllegalStateException(what + " failed on the " + side.name, cause);
    }

    private static boolean isWithin(long startNanos, Duration limit) {
        return System.nanoTime() - startNanos < limit.toNanos();
    }

    private void progress(String line) {
        System.err.printf(
                "%4d s  %s%n", Duration.ofNanos(System.nanoTime() - startNanos).toSeconds(), line);
    }
}
