import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Prints the results of a [Comparison] as Markdown.
///
/// @param sides the baseline, the control and the candidate
record ComparisonReport(
        Map<Task, List<Pair>> pairs,
        Map<Task, Map<Side, Map<Side.Counter, Double>>> counts,
        List<Side> sides) {
    private static final String MISSING = "no metric";

    /// Returns whether the control agrees with the baseline in every group, by the deciding measure.
    boolean print(Pair.Measure deciding, int delayMillis) throws IOException {
        System.out.printf(
                "%nA ratio above 1 means that the candidate takes longer. Ranges are 95 %% confidence intervals."
                        + " The added round trip between nodes is %d ms.%n",
                delayMillis);
        printCounts();
        printTimes(deciding == Pair.Measure.CPU ? Pair.Measure.ELAPSED : Pair.Measure.CPU);
        List<String> unusable = printTimes(deciding);
        System.out.printf(
                "%nFlushes and compactions are not in the CPU time. In the whole run they took:");
        for (Side side : sides) {
            System.out.printf(
                    Locale.ROOT,
                    " %s %.1f s%s",
                    side.name,
                    side.clock.storageNanos() / 1e9,
                    side == sides.getLast() ? ".\n\n" : ",");
        }
        if (unusable.isEmpty()) {
            System.out.printf(
                    "%s decides. The control is within 5 %% of the baseline in every group.%n",
                    deciding.title);
        } else {
            System.out.printf(
                    "%s decides. **Unusable**, since the control differs by over 5 %%; measure again with `--workloads %s`.%n",
                    deciding.title, String.join(",", unusable));
        }
        return unusable.isEmpty();
    }

    private void printCounts() {
        head(
                "Counted work of one repeat: baseline (control) → candidate",
                Arrays.stream(Side.Counter.values()).map(counter -> counter.title).toList());
        for (Task task : pairs.keySet()) {
            line(
                    task.name(),
                    Arrays.stream(Side.Counter.values())
                            .map(counter ->
                                    "%s (%s) → %s"
                                            .formatted(
                                                    count(task, counter, sides.get(0)),
                                                    count(task, counter, sides.get(1)),
                                                    count(task, counter, sides.get(2))))
                            .toList());
        }
    }

    private String count(Task task, Side.Counter counter, Side side) {
        Double count = counts.get(task).get(side).get(counter);
        return count == null ? MISSING : number(count);
    }

    /// Returns the names of the workloads in the groups that are unusable. A single workload has few pairs when many
    /// are selected, so its control differs by chance, and that spoils only its own row.
    private List<String> printTimes(Pair.Measure measure) {
        head(
                measure.title,
                List.of("Pairs", "Baseline, ms a repeat", "Candidate", "Control", "Verdict"));
        List<String> unusable = new ArrayList<>();
        for (String group : pairs.keySet().stream().map(Task::group).distinct().toList()) {
            List<Task> tasks =
                    pairs.keySet().stream().filter(task -> task.group().equals(group)).toList();
            for (Task task : tasks) {
                double nanos =
                        Report.median(
                                pairs.get(task).stream()
                                        .map(Pair::baseline)
                                        .mapToDouble(measure::of));
                printRow(task.name(), number(nanos / 1e6), measure, List.of(task));
            }
            if (!printRow("**" + group + ", geometric mean**", "", measure, tasks)) {
                tasks.forEach(task -> unusable.add(task.name()));
            }
        }
        return unusable;
    }

    /// Returns whether the row is usable.
    private boolean printRow(String title, String millis, Pair.Measure measure, List<Task> tasks) {
        List<List<Pair>> measured = tasks.stream().map(pairs::get).toList();
        Estimate candidate = Estimate.average(measured.stream().map(measure::candidate).toList());
        Estimate control = Estimate.average(measured.stream().map(measure::control).toList());
        Estimate.Verdict verdict = candidate.verdict(control);
        line(
                title,
                List.of(
                        measured.stream().mapToInt(List::size).sum(),
                        millis,
                        candidate,
                        control,
                        verdict.name().toLowerCase(Locale.ROOT)));
        return verdict != Estimate.Verdict.UNUSABLE;
    }

    private static String number(double value) {
        return String.format(
                Locale.ROOT,
                value >= 100 || value < 0.005 ? "%,.0f" : value >= 10 ? "%.1f" : "%.2f",
                value);
    }

    private static void head(String title, List<String> columns) {
        System.out.printf("%n## %s%n%n", title);
        line("Workload", columns);
        System.out.println("|---".repeat(columns.size() + 1) + "|");
    }

    private static void line(String title, List<?> cells) {
        System.out.printf("| %-15s |", title);
        cells.forEach(cell -> System.out.print(" " + cell + " |"));
        System.out.println();
    }
}
