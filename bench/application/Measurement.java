import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/// Runs the statements on Quorate, and repeats them on PostgreSQL, which must answer the same.
///
/// A pass runs each kind once in each mode, in random order. Until it is warm, Quorate runs alone:
/// PostgreSQL's turns would give the JIT extra time, and the JIT would slow PostgreSQL down.
final class Measurement {
    private static final int PASSES_PER_ROUND = 3;

    /// PostgreSQL repeats all writes of the warm-up, and one in this many reads.
    private static final int WARM_UP_READ_SAMPLE = 10;

    /// One execution of a kind. The seed determines its statements.
    record Sample(Workload.Kind kind, Client.Mode mode, long seed, Client.Outcome outcome) {}

    private final Workload workload;
    private final List<Workload.Kind> kinds;
    private final Server quorate;
    private final Server postgres;
    private final SplittableRandom random = new SplittableRandom(1);
    private final int earlySeconds = Settings.number("earlySeconds");
    private final int warmSeconds = Settings.number("warmSeconds");
    private final int measuredSeconds = Settings.number("seconds");

    Measurement(Workload workload, Server quorate, Server postgres) {
        this.workload = workload;
        this.quorate = quorate;
        this.postgres = postgres;
        List<String> names = Settings.words("workloads");
        kinds = workload.kinds().stream().filter(kind -> names.contains(kind.name())).toList();
    }

    void run() throws SQLException {
        warmUp();
        followLeader("measuring");
        quorate.resetPlanning();
        List<Sample> ours = new ArrayList<>();
        List<Sample> theirs = new ArrayList<>();
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(measuredSeconds);
        do {
            quorate.followLeader(workload.tables().keySet());
            List<Sample> round;
            try (var _ = new Alone("Quorate")) {
                round = passes(PASSES_PER_ROUND);
            }
            ours.addAll(round);
            theirs.addAll(measurePostgres(round));
        } while (System.nanoTime() < end);
        new Report(kinds, ours, theirs)
                .print("Warm, after " + warmSeconds + " s", quorate.planning());
    }

    private void warmUp() throws SQLException {
        long start = System.nanoTime();
        List<Sample> before = runUntil(start, earlySeconds);
        quorate.resetPlanning();
        List<Sample> early = runUntil(System.nanoTime(), Math.ceilDiv(measuredSeconds, 3));
        Server.Planning planning = quorate.planning();
        List<Sample> after = runUntil(start, warmSeconds);
        catchUp(before);
        new Report(kinds, early, measurePostgres(early))
                .print("After " + earlySeconds + " s", planning);
        catchUp(after);
    }

    private List<Sample> runUntil(long startNanos, int seconds) throws SQLException {
        followLeader("warming up");
        List<Sample> samples = new ArrayList<>();
        do {
            samples.addAll(passes(1));
        } while (System.nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(seconds));
        return samples;
    }

    private void followLeader(String phase) throws SQLException {
        System.err.println(
                "Quorate: "
                        + phase
                        + " on port "
                        + quorate.followLeader(workload.tables().keySet()));
    }

    private List<Sample> passes(int count) throws SQLException {
        List<Sample> samples = new ArrayList<>();
        List<Workload.Kind> order = new ArrayList<>(kinds);
        for (int pass = 0; pass < count; pass++) {
            for (Client.Mode mode : Client.Mode.values()) {
                Collections.shuffle(order, random);
                for (Workload.Kind kind : order) {
                    samples.add(execute(quorate, kind, mode, random.nextLong()));
                }
            }
        }
        return samples;
    }

    private void catchUp(List<Sample> samples) throws SQLException {
        repeat(
                samples.stream()
                        .filter(sample ->
                                sample.kind().writes() || sample.seed() % WARM_UP_READ_SAMPLE == 0)
                        .toList());
    }

    private List<Sample> measurePostgres(List<Sample> samples) throws SQLException {
        try (var _ = new Alone("PostgreSQL")) {
            return repeat(samples);
        }
    }

    private List<Sample> repeat(List<Sample> samples) throws SQLException {
        List<Sample> repeated = new ArrayList<>();
        for (Sample ours : samples) {
            Sample theirs = execute(postgres, ours.kind(), ours.mode(), ours.seed());
            if (ours.outcome().hash() != theirs.outcome().hash()
                    || ours.outcome().rows() != theirs.outcome().rows()) {
                List<Sql> statements = new Generator(workload, ours.seed()).statements(ours.kind());
                throw new IllegalStateException(
                        "%s, %s: Quorate's %d rows differ from PostgreSQL's %d: %s"
                                .formatted(
                                        ours.kind().name(),
                                        ours.mode(),
                                        ours.outcome().rows(),
                                        theirs.outcome().rows(),
                                        statements.stream().map(Sql::withLiterals).toList()));
            }
            repeated.add(theirs);
        }
        return repeated;
    }

    private Sample execute(Server server, Workload.Kind kind, Client.Mode mode, long seed)
            throws SQLException {
        return new Sample(
                kind,
                mode,
                seed,
                server.client(mode).run(new Generator(workload, seed).statements(kind)));
    }
}
