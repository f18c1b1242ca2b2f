import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/// A Markdown table of median latencies. A ratio is PostgreSQL's time divided by Quorate's.
record Report(
        List<Workload.Kind> kinds,
        List<Measurement.Sample> quorate,
        List<Measurement.Sample> postgres) {
    private record Column(String title, ToDoubleFunction<Workload.Kind> value) {}

    private static final String RATIO = "Ratio";

    void print(String title, Server.Planning planning) {
        List<Column> columns =
                Stream.of(Client.Mode.values()).flatMap(mode -> columns(mode).stream()).toList();
        System.out.printf("## %s%n%n", title);
        line("Median ms", "Rows", columns.stream().map(Column::title).toList());
        System.out.println("|---".repeat(columns.size() + 2) + "|");
        for (Workload.Kind kind : kinds) {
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
        line(
                "Lowest",
                "",
                columns.stream()
                        .map(column ->
                                column.title().equals(RATIO)
                                        ? figure(values(column).min().orElseThrow())
                                        : "")
                        .toList());
        System.out.printf(
                "%n%d passes. Cached plans: %.1f %% (%d plans for %d statements).%n%n",
                quorate.size() / kinds.size() / Client.Mode.values().length,
                Math.max(0, 100 - 100.0 * planning.plans() / planning.calls()),
                planning.plans(),
                planning.calls());
    }

    static double median(DoubleStream values) {
        double[] sorted = values.sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    private List<Column> columns(Client.Mode mode) {
        var ours = new Column("Quorate, " + mode, kind -> millis(quorate, kind, mode));
        var theirs = new Column("PostgreSQL, " + mode, kind -> millis(postgres, kind, mode));
        var ratio =
                new Column(
                        RATIO, kind -> millis(postgres, kind, mode) / millis(quorate, kind, mode));
        return List.of(theirs, ours, ratio);
    }

    private DoubleStream values(Column column) {
        return kinds.stream().mapToDouble(column.value());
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
