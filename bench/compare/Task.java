import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/// A workload of the comparison. A seed determines the statements of a run, so all sides do the same work.
interface Task {
    interface Run {
        /// Executes the statements, and returns the elapsed nanoseconds.
        long time() throws SQLException, InterruptedException;
    }

    String name();

    String group();

    /// Returns how often a run repeats the workload's statements. The machine's speed varies as much between two long
    /// runs as between two short ones, so timed runs are short and many. Counted runs are longer, so that the
    /// cluster's background work is a small part of their counts.
    int repeats(boolean isCounted);

    /// Returns the tables to load, which workloads may share.
    Workload data();

    /// Executes what precedes a run and is not measured.
    Run prepare(Side side, long seed, int repeats)
            throws IOException, SQLException, InterruptedException;

    /// Tells whether the answers must agree after each run. Concurrent clients may leave other rows for later.
    boolean hasOneClient();

    /// Adds the final contents of the tables to the answers.
    void check(Side side) throws SQLException;

    WorkRunner.Answers answers(Side side);

    /// Returns the workloads with these names or in these groups.
    static List<Task> select(List<String> names, Executor threads) throws IOException {
        List<Task> all = new ArrayList<>();
        for (WorkKind kind : WorkKind.read(Path.of("bench/compare/short"), 1)) {
            all.add(new OfFile(kind, "short", kind.repeats(), threads));
        }
        Workload application = Workload.read(Path.of("bench/application"), Statements.SHRINK);
        for (Client.Mode mode : Client.Mode.values()) {
            all.add(new Statements(application, false, mode));
            all.add(new Statements(application, true, mode));
        }
        for (WorkKind kind : WorkKind.read(Path.of("bench/application/work"), 5)) {
            String group = kind.name().startsWith("wide_") ? "wide" : "work";
            all.add(new OfFile(kind, group, Math.ceilDiv(kind.repeats(), 5), threads));
        }
        for (WorkKind kind : WorkKind.read(Path.of("bench/compare/spread"), 1)) {
            all.add(new OfFile(kind, "spread", kind.repeats(), threads));
        }
        return all.stream()
                .filter(task -> names.contains(task.name()) || names.contains(task.group()))
                .toList();
    }

    /// Runs a [WorkKind].
    final class OfFile implements Task {
        private final WorkKind kind;
        private final String group;
        private final int countedRepeats;
        private final Executor threads;
        private final Map<Side, WorkRunner> runners = new ConcurrentHashMap<>();

        OfFile(WorkKind kind, String group, int countedRepeats, Executor threads) {
            this.kind = kind;
            this.group = group;
            this.countedRepeats = countedRepeats;
            this.threads = threads;
        }

        @Override
        public String name() {
            return kind.name();
        }

        @Override
        public String group() {
            return group;
        }

        @Override
        public int repeats(boolean isCounted) {
            return isCounted
                    ? countedRepeats
                    : Math.min(
                            countedRepeats,
                            Math.max(kind.clients(), Math.ceilDiv(countedRepeats, 4)));
        }

        @Override
        public Workload data() {
            return kind.workload();
        }

        @Override
        public Run prepare(Side side, long seed, int repeats)
                throws IOException, SQLException, InterruptedException {
            WorkRunner runner =
                    runners.computeIfAbsent(side, _ -> new WorkRunner(kind, side.server, threads));
            runner.connect(side.ports.reversed());
            WorkKind.Run run = kind.generate(seed, repeats);
            if (!run.prepare().isEmpty()) {
                runner.prepare(run);
                side.settleFollowers();
            }
            return () -> runner.time(run);
        }

        @Override
        public boolean hasOneClient() {
            return kind.clients() == 1;
        }

        @Override
        public void check(Side side) throws SQLException {
            runners.get(side).check();
        }

        @Override
        public WorkRunner.Answers answers(Side side) {
            return runners.get(side).answers();
        }
    }

    /// Runs each of an application's reads, or each of its writes, once in one mode. The statements take turns
    /// among the nodes.
    final class Statements implements Task {
        static final int SHRINK = 10;

        private final Workload workload;
        private final boolean writes;
        private final Client.Mode mode;
        private final Map<Side, Client.Outcome> outcomes = new ConcurrentHashMap<>();

        Statements(Workload workload, boolean writes, Client.Mode mode) {
            this.mode = mode;
            this.workload = workload;
            this.writes = writes;
        }

        @Override
        public String name() {
            return (writes ? "writes_" : "reads_") + mode.name().toLowerCase(Locale.ROOT);
        }

        @Override
        public String group() {
            return "statements";
        }

        @Override
        public int repeats(boolean isCounted) {
            return 1;
        }

        @Override
        public Workload data() {
            return workload;
        }

        @Override
        public Run prepare(Side side, long seed, int repeats) throws SQLException {
            var generator = new Generator(workload, seed);
            List<Map.Entry<Client, List<Sql>>> steps = new ArrayList<>();
            for (int repeat = 0; repeat < repeats; repeat++) {
                for (Workload.Kind kind : workload.kinds()) {
                    if (kind.writes() == writes) {
                        // Forwarding may leave gaps in a sequence, so generated keys are returned
                        // on the leader.
                        boolean returnsKeys =
                                kind.templates().stream()
                                        .anyMatch(text -> text.contains("RETURNING"));
                        String port =
                                side.ports.get(returnsKeys ? 0 : steps.size() % side.ports.size());
                        steps.add(
                                Map.entry(
                                        side.server.session(port, "public", mode, 0),
                                        generator.statements(kind)));
                    }
                }
            }
            return () -> {
                long nanos = 0;
                for (Map.Entry<Client, List<Sql>> step : steps) {
                    nanos += execute(side, step.getKey(), step.getValue());
                }
                return nanos;
            };
        }

        @Override
        public boolean hasOneClient() {
            return true;
        }

        @Override
        public void check(Side side) throws SQLException {
            Client client =
                    side.server.session(side.ports.getFirst(), "public", Client.Mode.LITERALS, 0);
            for (String table : writes ? workload.tables().keySet() : List.<String>of()) {
                execute(side, client, List.of(new Sql("SELECT * FROM " + table, List.of())));
            }
        }

        @Override
        public WorkRunner.Answers answers(Side side) {
            return new WorkRunner.Answers(outcomes.get(side).rows(), outcomes.get(side).hash());
        }

        private long execute(Side side, Client client, List<Sql> statements) throws SQLException {
            Client.Outcome outcome = client.run(statements);
            outcomes.merge(side, outcome, Client.Outcome::plus);
            return outcome.nanos();
        }
    }
}
