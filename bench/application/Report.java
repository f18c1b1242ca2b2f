import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;

/// A Markdown table of median latencies. A ratio is the baseline's time divided by Quorate's.
record Report(
        Settings settings,
        String name,
        List<Measurement.Sample> quorate,
        String baselineName,
        List<Measurement.Sample> baseline) {
    Report(Settings settings, List<Measurement.Sample> quorate, List<Measurement.Sample> postgres) {
        this(settings, "Quorate", quorate, "PostgreSQL", postgres);
    }

    private record Column(String title, ToDoubleFunction<Workload.Kind> value) {}

    private static final String RATIO = "Ratio";

    void print(String title, Server.Planning planning) {
        List<Column> columns =
                settings.modes().stream().flatMap(mode -> columns(mode).stream()).toList();
        System.out.printf("## %s%n%n", title);
        line("Median ms", "Rows", columns.stream().map(Column::title).toList());
        System.out.println("|---".repeat(columns.size() + 2) + "|");
        for (Workload.Kind kind : settings.kinds()) {
            double rows =
                    quorate.stream()
                            .filter(sample -> sample.kind().equals(kind))
                            .mapToLong(sample -> sample.outcome().rows())
                            .average()
                            .orElseThrow();
            line(
                    kind.name(),
                    "%.0f".formatted(rows),
                    columns.stream()
                            .map(column -> figure(column.value().applyAsDouble(kind)))
                            .toList());
        }
        line(
                "Geometric mean",
                "",
                columns.stream()
                        .map(column ->
                                figure(
                                        Math.exp(
                                                values(column)
                                                        .map(Math::log)
                                                        .average()
                                                        .orElseThrow())))
                        .toList());
        if (!baseline.isEmpty()) {
            line(
                    "Lowest",
                    "",
                    columns.stream()
                            .map(column ->
                                    column.title().equals(RATIO)
                                            ? figure(values(column).min().orElseThrow())
                                            : "")
                            .toList());
        }
        System.out.printf(
                "%n%d passes, seed %d. Cached plans: %.1f %% (%d plans for %d statements).%n%n",
                quorate.size() / settings.kinds().size() / settings.modes().size(),
                settings.seed(),
                Math.max(0, 100 - 100.0 * planning.plans() / planning.calls()),
                planning.plans(),
                planning.calls());
    }

    static double median(DoubleStream values) {
        double[] sorted = values.sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    private List<Column> columns(Client.Mode mode) {
        var ours = new Column(name + ", " + mode, kind -> millis(quorate, kind, mode));
        var theirs = new Column(baselineName + ", " + mode, kind -> millis(baseline, kind, mode));
        var ratio =
                new Column(
                        RATIO, kind -> millis(baseline, kind, mode) / millis(quorate, kind, mode));
        return baseline.isEmpty() ? List.of(ours) : List.of(theirs, ours, ratio);
    }

    private DoubleStream values(Column column) {
        return settings.kinds().stream().mapToDouble(column.value());
    }

    private static double millis(
            List<Measurement.Sample> samples, Workload.Kind kind, Client.Mode mode) {
        return median(
                samples.stream()
                        .filter(sample -> sample.mode() == mode && sample.kind().equals(kind))
                        .mapToDouble(sample -> sample.outcome().nanos() / 1e6));
    }

    private static String figure(double value) {
        return "%6.2f".formatted(value);
    }

    private static void line(String name, String rows, List<String> cells) {
        System.out.printf("| %-16s | %4s | %s |%n", name, rows, String.join(" | ", cells));
    }
}
