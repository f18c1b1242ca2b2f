import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/// Collects the times of the part `work`, and prints them as Markdown. A ratio is PostgreSQL's time divided by Quorate's.
final class WorkReport {
    static final String QUORATE = "Quorate";
    static final String POSTGRES = "PostgreSQL";

    private record Series(String system, String kind) {}

    private final List<WorkKind> kinds;
    private final int firstWarmRound;

    /// The mean time of a run in each round, from the first minute on.
    private final Map<Series, List<Double>> millis = new HashMap<>();

    WorkReport(List<WorkKind> kinds, int firstWarmRound) {
        this.kinds = kinds;
        this.firstWarmRound = firstWarmRound;
    }

    void add(String system, WorkKind kind, int runs, long nanos) {
        List<Double> rounds = millis(system, kind);
        rounds.add(nanos / 1e6 / runs);
        System.err.printf(
                "Round %d, %s, %s: %d × %.1f ms%n",
                rounds.size() - 1, kind.name(), system, runs, rounds.getLast());
    }

    void print() {
        List<WorkKind> averaged = kinds.stream().filter(kind -> !kind.isApart()).toList();
        System.out.printf("## Other work%n%n");
        line(
                "Median ms of a run",
                "Repeats",
                "Clients",
                POSTGRES,
                QUORATE,
                "Ratio: median (lowest)",
                "Ratio in the first minute");
        System.out.println("|---".repeat(7) + "|");
        averaged.forEach(kind -> print(kind.name(), kind));
        if (!averaged.isEmpty() && !millis(POSTGRES, averaged.getFirst()).isEmpty()) {
            double[] warm =
                    averaged.stream()
                            .mapToDouble(kind -> Report.median(ratios(kind).skip(firstWarmRound)))
                            .sorted()
                            .toArray();
            double[] cold =
                    averaged.stream().mapToDouble(kind -> ratio(kind, 0)).sorted().toArray();
            line(
                    "Geometric mean",
                    "",
                    "",
                    "",
                    "",
                    figure(geometricMean(warm)),
                    figure(geometricMean(cold)));
            line("Lowest", "", "", "", "", figure(warm[0]), figure(cold[0]));
        }
        kinds.stream()
                .filter(WorkKind::isApart)
                .forEach(kind -> print(kind.name() + ", apart", kind));
        System.out.println();
    }

    private void print(String title, WorkKind kind) {
        String repeats = Integer.toString(kind.repeats());
        String clients = Integer.toString(kind.clients());
        if (millis(POSTGRES, kind).isEmpty()) {
            line(title, repeats, clients, "–", median(QUORATE, kind), "–", "–");
            return;
        }
        String warm =
                "%.2f (%.2f)"
                        .formatted(
                                Report.median(ratios(kind).skip(firstWarmRound)),
                                ratios(kind).skip(firstWarmRound).min().orElseThrow());
        line(
                title,
                repeats,
                clients,
                median(POSTGRES, kind),
                median(QUORATE, kind),
                warm,
                figure(ratio(kind, 0)));
    }

    private List<Double> millis(String system, WorkKind kind) {
        return millis.computeIfAbsent(new Series(system, kind.name()), _ -> new ArrayList<>());
    }

    private String median(String system, WorkKind kind) {
        DoubleStream warm =
                millis(system, kind).stream().skip(firstWarmRound).mapToDouble(Double::doubleValue);
        return "%.1f".formatted(Report.median(warm));
    }

    private DoubleStream ratios(WorkKind kind) {
        return IntStream.range(0, millis(QUORATE, kind).size())
                .mapToDouble(round -> ratio(kind, round));
    }

    private double ratio(WorkKind kind, int round) {
        return millis(POSTGRES, kind).get(round) / millis(QUORATE, kind).get(round);
    }

    private static double geometricMean(double[] values) {
        return Math.exp(DoubleStream.of(values).map(Math::log).average().orElseThrow());
    }

    private static String figure(double ratio) {
        return "%.2f".formatted(ratio);
    }

    private static void line(String... cells) {
        System.out.println("| " + String.join(" | ", cells) + " |");
    }
}
