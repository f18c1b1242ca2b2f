import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// The client of `bench/run compare`. Its arguments are the nodes of the baseline, the control and the
/// candidate.
///
/// In a round, each workload has a turn of one or more pairs. In a pair, the three sides execute the same run, one
/// after the other in random order. No side ever does other work than the others, so their data and their compiled
/// code age alike.
final class Comparison {
    private static final Duration TURN = Duration.ofSeconds(1);
    private static final Duration IDLE_SAMPLE = Duration.ofSeconds(2);

    private static final int COUNTED_RUNS = 2;

    /// Every workload gets this many pairs, however long it takes.
    private static final int PAIRS_MIN = 3;

    /// A workload leaves its time to the others once it has this many pairs, and ranges within the margin.
    private static final int ENOUGH_PAIRS = 40;

    private static final double ENOUGH_MARGIN = 0.02;

    /// From this many repeats on, the last entry is too small a part of a run to wait for its apply on the followers.
    private static final int MANY_REPEATS = 5;

    /// Shortens the text of a failed statement, which may have thousands of values.
    private static final int MESSAGE_LENGTH_MAX = 500;

    /// A statement has failed, or the sides have answered differently.
    private static final class WorkloadException extends IllegalStateException {
        WorkloadException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    private interface TaskStep {
        void run(Task task) throws IOException, SQLException, InterruptedException;
    }

    private interface Step {
        void run(Side side) throws Exception;
    }

    private final ExecutorService threads =
            Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());
    private final List<Task> tasks = Task.select(Settings.words("workloads"), threads);
    private final Duration limit =
            Duration.ofSeconds(
                    Settings.number("seconds") > 0
                            ? Settings.number("seconds")
                            : Math.min(570, 30 + 90 * tasks.size()));
    private final int delayMillis = Settings.number("roundTripMillis");
    private final Pair.Measure deciding =
            delayMillis == 0 ? Pair.Measure.CPU : Pair.Measure.ELAPSED;
    private final SplittableRandom random = new SplittableRandom(Settings.number("seed"));
    private final long startNanos = System.nanoTime();
    private final List<Side> sides = new ArrayList<>();
    private final Map<Side, Map<Side.Counter, Double>> idleCountsPerNano =
            new ConcurrentHashMap<>();
    private final Map<Task, List<Pair>> pairs = new LinkedHashMap<>();
    private final Map<Task, Map<Side, Map<Side.Counter, Double>>> counts = new HashMap<>();
    private final List<String> failures = new ArrayList<>();

    private Comparison() throws IOException {
        tasks.forEach(task -> pairs.put(task, new ArrayList<>()));
    }

    public static void main(String[] arguments) throws Exception {
        try {
            System.exit(new Comparison().run(arguments));
        } catch (IllegalStateException e) {
            System.err.println(describe(e));
            System.exit(1);
        }
    }

    /// Prints the report, and returns the exit status.
    private int run(String[] addresses) throws Exception {
        for (String name : List.of("baseline", "control", "candidate")) {
            sides.add(new Side(name, addresses[sides.size()]));
        }
        awaitPlacement();
        load();
        sampleIdleCounts();
        progress("Warming up and counting");
        forEach(tasks, this::warmUpAndCount);
        measure();
        progress("Checking the tables");
        forEach(
                tasks,
                task -> {
                    onAllSides(task.name(), task::check);
                    compareAnswers(task);
                });
        boolean isUsable =
                !pairs.isEmpty()
                        && new ComparisonReport(pairs, counts, sides).print(deciding, delayMillis);
        failures.forEach(failure -> System.out.printf("%n**Error:** %s%n", failure));
        return !failures.isEmpty() ? 1 : isUsable ? 0 : 3;
    }

    /// Runs a step for those of the workloads that have not failed. A failure drops the workload's results and fails
    /// the comparison at its end, so that the other workloads are still measured.
    private void forEach(List<Task> some, TaskStep step)
            throws IOException, SQLException, InterruptedException {
        for (Task task : some) {
            try {
                if (pairs.containsKey(task)) {
                    step.run(task);
                }
            } catch (WorkloadException e) {
                pairs.remove(task);
                failures.add(describe(e));
                progress(failures.getLast());
            }
        }
    }

    private void load() throws IOException, SQLException, InterruptedException {
        progress("Loading");
        Set<Workload> loaded = new HashSet<>();
        forEach(
                tasks,
                task -> {
                    if (loaded.add(task.data())) {
                        onAllSides(
                                "loading " + task.name(),
                                side -> {
                                    side.server.execute("RESET search_path");
                                    side.server.load(task.data());
                                });
                    }
                });
    }

    private void awaitPlacement() throws SQLException, InterruptedException {
        for (Side side : sides) {
            side.awaitPlacement();
        }
    }

    /// Runs the sides at once, since counts depend little on speed. Cold caches and background work only add to a
    /// count, so the lowest of the runs is kept.
    private void warmUpAndCount(Task task) throws InterruptedException {
        int repeats = task.repeats(true);
        long start = System.nanoTime();
        do {
            long seed = random.nextLong();
            onAllSides(task.name(), side -> task.prepare(side, seed, repeats).time());
        } while (isWithin(start, limit.dividedBy(20L * tasks.size())));
        Map<Side, Map<Side.Counter, Double>> lowest = new HashMap<>();
        sides.forEach(side -> lowest.put(side, new EnumMap<>(Side.Counter.class)));
        for (int run = 0; run < COUNTED_RUNS; run++) {
            long seed = random.nextLong();
            onAllSides(
                    task.name(),
                    side ->
                            count(side, task.prepare(side, seed, repeats))
                                    .forEach((counter, count) ->
                                            lowest.get(side)
                                                    .merge(counter, count / repeats, Math::min)));
        }
        counts.put(task, lowest);
    }

    /// Returns what a run counts, less what an idle cluster counts in the same time.
    private Map<Side.Counter, Double> count(Side side, Task.Run run)
            throws IOException, SQLException, InterruptedException {
        long start = System.nanoTime();
        Map<Side.Counter, Double> before = side.counters();
        run.time();
        side.settleFollowers();
        long nanos = System.nanoTime() - start;
        Map<Side.Counter, Double> counted = side.counters();
        counted.replaceAll((counter, after) -> {
            double idle = idleCountsPerNano.get(side).getOrDefault(counter, 0.0) * nanos;
            return Math.max(0, after - before.getOrDefault(counter, 0.0) - idle);
        });
        return counted;
    }

    private void sampleIdleCounts() throws IOException, InterruptedException {
        for (Side side : sides) {
            side.settleFollowers();
            side.counters(); // The first request is slow.
        }

        onAllSides(
                "counting",
                side -> {
                    long start = System.nanoTime();
                    Map<Side.Counter, Double> before = side.counters();
                    Thread.sleep(IDLE_SAMPLE);
                    long nanos = System.nanoTime() - start;
                    Map<Side.Counter, Double> rates = side.counters();
                    rates.replaceAll((counter, after) ->
                            (after - before.getOrDefault(counter, 0.0)) / nanos);
                    idleCountsPerNano.put(side, rates);
                });
    }

    private void measure() throws IOException, SQLException, InterruptedException {
        List<Task> open = new ArrayList<>(pairs.keySet());
        awaitPlacement();
        for (int round = 1; !open.isEmpty(); round++) {
            progress("Round " + round + ", of " + open.size() + " workloads");
            Collections.shuffle(open, random);
            forEach(
                    open,
                    task -> {
                        if (needsPairs(task)) {
                            takeTurn(task);
                        }
                    });
            open.removeIf(task -> !pairs.containsKey(task) || !needsPairs(task));
        }
    }

    private boolean needsPairs(Task task) {
        List<Pair> measured = pairs.get(task);
        return measured.size() < PAIRS_MIN || (isWithin(startNanos, limit) && !isPrecise(measured));
    }

    private boolean isPrecise(List<Pair> measured) {
        return measured.size() >= ENOUGH_PAIRS
                && deciding.candidate(measured).margin() < ENOUGH_MARGIN
                && deciding.control(measured).margin() < ENOUGH_MARGIN;
    }

    private void takeTurn(Task task) throws IOException, SQLException, InterruptedException {
        for (Side side : sides) {
            side.clock.findThreads();
        }
        List<Pair> turn = new ArrayList<>();
        long start = System.nanoTime();
        do {
            turn.add(runPair(task));
        } while (isWithin(start, TURN));
        for (Side side : sides) {
            if (!side.isPlaced()) {
                progress(
                        "Discarding a turn of "
                                + task.name()
                                + ": a leader of the "
                                + side.name
                                + " has moved");
                awaitPlacement();
                return;
            }
        }
        pairs.get(task).addAll(turn);
    }

    private Pair runPair(Task task) throws IOException, InterruptedException {
        long seed = random.nextLong();
        int repeats = task.repeats(false);
        // Preparing all sides first keeps the measured runs close together.
        Map<Side, Task.Run> runs = new ConcurrentHashMap<>();
        onAllSides(task.name(), side -> runs.put(side, task.prepare(side, seed, repeats)));
        List<Side> order = new ArrayList<>(sides);
        Collections.shuffle(order, random);
        Map<Side, Pair.Cost> costs = new HashMap<>();
        for (Side side : order) {
            try {
                costs.put(side, time(side, runs.get(side), repeats));
            } catch (SQLException e) {
                throw failure(task.name(), side, e);
            }
        }
        if (task.hasOneClient()) {
            compareAnswers(task);
        }
        return new Pair(costs.get(sides.get(0)), costs.get(sides.get(1)), costs.get(sides.get(2)));
    }

    private static Pair.Cost time(Side side, Task.Run run, int repeats)
            throws IOException, SQLException, InterruptedException {
        long before = side.clock.nanos();
        long elapsed = run.time();
        long after = repeats < MANY_REPEATS ? side.settleFollowers() : side.settle();
        return new Pair.Cost((after - before) / repeats, elapsed / repeats);
    }

    private void compareAnswers(Task task) {
        WorkRunner.Answers expected = task.answers(sides.getFirst());
        for (Side side : sides) {
            if (!task.answers(side).equals(expected)) {
                throw new WorkloadException(
                        "%s: the %s gave other answers than the baseline: %s instead of %s"
                                .formatted(task.name(), side.name, task.answers(side), expected),
                        null);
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

    private static WorkloadException failure(String what, Side side, Throwable cause) {
        return new WorkloadException(what + " failed on the " + side.name, cause);
    }

    private static String describe(Throwable failure) {
        String message = Objects.toString(failure.getMessage(), failure.toString());
        String start =
                message.length() > MESSAGE_LENGTH_MAX
                        ? message.substring(0, MESSAGE_LENGTH_MAX) + "…"
                        : message;
        return failure.getCause() == null ? start : start + ": " + describe(failure.getCause());
    }

    private static boolean isWithin(long startNanos, Duration limit) {
        return System.nanoTime() - startNanos < limit.toNanos();
    }

    private void progress(String line) {
        System.err.printf(
                "%4d s  %s%n", Duration.ofNanos(System.nanoTime() - startNanos).toSeconds(), line);
    }
}
