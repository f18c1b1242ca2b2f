import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/// The client of the part `work` of application.sh. Its arguments are a step and the folder of the kinds' files.
///
/// In a round, Quorate runs each kind for a turn, and then PostgreSQL repeats the same runs. Round 0 is the first minute,
/// and the rounds of the warm-up follow it.
final class Work {
    private final int rounds = Settings.number("ROUNDS", 4, 1);
    private final int warmUpRounds = Settings.number("WARM_UP_ROUNDS", 4, 0);
    private final int turnSeconds = Settings.number("TURN_SECONDS", 3, 0);
    private final SplittableRandom random = new SplittableRandom(Settings.readSeed());
    private final Executor threads =
            Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());
    private final List<WorkKind> kinds;
    private final WorkReport report;

    private Work(List<WorkKind> kinds) {
        this.kinds = kinds;
        report = new WorkReport(kinds, 1 + warmUpRounds);
    }

    public static void main(String[] arguments)
            throws IOException, SQLException, InterruptedException {
        try {
            new Work(WorkKind.read(Path.of(arguments[1]), Settings.words("KINDS"), 1))
                    .run(arguments[0]);
        } catch (IllegalArgumentException | IllegalStateException e) {
            System.err.println("application.sh: " + e.getMessage());
            System.exit(1);
        }
    }

    private void run(String step) throws IOException, SQLException, InterruptedException {
        if (step.equals("print")) {
            kinds.forEach(this::print);
            return;
        }
        String database = Settings.text("DATABASE", "quorate");
        List<String> ports = Settings.words("PG_PORTS");
        try (Server quorate = new Server(Settings.words("NODE_PORTS"), database);
                Server other = ports.isEmpty() ? null : new Server(ports.subList(0, 1), database)) {
            Optional<Server> postgres = Optional.ofNullable(other);
            switch (step) {
                case "load" -> {
                    for (WorkKind kind : kinds) {
                        quorate.load(kind.workload());
                        if (postgres.isPresent()) {
                            postgres.get().load(kind.workload());
                        }
                    }
                }
                case "measure" ->
                        measure(runners(quorate), postgres.map(this::runners).orElse(Map.of()));
                default -> throw new IllegalArgumentException("unknown step " + step);
            }
        }
    }

    private void print(WorkKind kind) {
        WorkKind.Run run = kind.generate(random.nextLong(), 1);
        System.out.printf("-- %s%nSET search_path = %s;%n", kind.name(), kind.schema());
        for (List<Sql> statements : List.of(run.prepare(), run.repeats().getFirst())) {
            statements.forEach(sql -> System.out.println(sql.withLiterals() + ";"));
        }
    }

    private Map<WorkKind, WorkRunner> runners(Server server) {
        Map<WorkKind, WorkRunner> runners = new LinkedHashMap<>();
        kinds.forEach(kind -> runners.put(kind, new WorkRunner(kind, server, threads)));
        return runners;
    }

    /// @param theirs empty without PostgreSQL
    private void measure(Map<WorkKind, WorkRunner> ours, Map<WorkKind, WorkRunner> theirs)
            throws SQLException, InterruptedException {
        for (int round = 0; round <= warmUpRounds + rounds; round++) {
            Map<WorkKind, List<Long>> seeds = new LinkedHashMap<>();
            try (var _ = new Pause(Settings.words("PG_PORTS"))) {
                for (WorkKind kind : kinds) {
                    seeds.put(kind, takeTurn(kind, ours.get(kind)));
                }
            }
            if (theirs.isEmpty()) {
                continue;
            }
            try (var _ = new Pause(Settings.words("NODE_PORTS"))) {
                for (WorkKind kind : kinds) {
                    repeat(kind, theirs.get(kind), seeds.get(kind));
                    // Concurrent clients may leave other rows for later, as in a queue.
                    if (kind.clients() == 1) {
                        compare(
                                kind,
                                "answers of round " + round,
                                ours.get(kind),
                                theirs.get(kind));
                    }
                }
            }
        }
        for (WorkKind kind : theirs.keySet()) {
            ours.get(kind).check();
            theirs.get(kind).check();
            compare(kind, "answers and final contents", ours.get(kind), theirs.get(kind));
        }
        report.print();
    }

    /// Runs the kind on Quorate at least once, and returns the seeds of the runs.
    private List<Long> takeTurn(WorkKind kind, WorkRunner runner)
            throws SQLException, InterruptedException {
        runner.connect();
        List<Long> seeds = new ArrayList<>();
        long nanos = 0;
        long start = System.nanoTime();
        do {
            seeds.add(random.nextLong());
            nanos += runner.run(seeds.getLast());
        } while (System.nanoTime() - start < TimeUnit.SECONDS.toNanos(turnSeconds));
        report.add(WorkReport.QUORATE, kind, seeds.size(), nanos);
        return seeds;
    }

    private void repeat(WorkKind kind, WorkRunner runner, List<Long> seeds)
            throws SQLException, InterruptedException {
        runner.connect();
        long nanos = 0;
        for (long seed : seeds) {
            nanos += runner.run(seed);
        }
        report.add(WorkReport.POSTGRES, kind, seeds.size(), nanos);
    }

    private static void compare(WorkKind kind, String what, WorkRunner ours, WorkRunner theirs) {
        if (!ours.answers().equals(theirs.answers())) {
            throw new IllegalStateException(
                    "%s: the %s differ, with %d rows from Quorate and %d from PostgreSQL"
                            .formatted(
                                    kind.name(),
                                    what,
                                    ours.answers().rows(),
                                    theirs.answers().rows()));
        }
    }
}
