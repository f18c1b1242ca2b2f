package io.quorate.testing.runner;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Prints a line for each suite as it ends, and the summary of a run. Also writes the results as JUnit XML, and their times as a table.
final class Report {
    /// The name under which the build stands among the modules.
    static final String BUILD = "build";

    private static final int SLOWEST = 10;

    private final PrintStream out;
    private final Path timesFile;
    private final Path xmlFolder;
    private final Map<String, Duration> budgets;
    private final long startNanos = System.nanoTime();
    private final List<Result> results = new ArrayList<>();
    private final StringBuilder times =
            new StringBuilder("module\tclass\tproperties\tstatus\twall_seconds\tcpu_seconds\n");
    private final Map<String, Duration> cpuTimeByModule = new TreeMap<>();

    /// @param budgets the CPU budgets by module, or none if the run has none
    Report(PrintStream out, Path timesFile, Path xmlFolder, Map<String, Duration> budgets) {
        this.budgets = budgets;
        this.out = out;
        this.timesFile = timesFile;
        this.xmlFolder = xmlFolder;
    }

    void progress(String text) {
        Duration time = elapsed();
        out.printf("%3d:%02d %s%n", time.toMinutes(), time.toSecondsPart(), text);
    }

    /// Records all that came before the first test as the module `build`.
    synchronized void addBuild(Duration cpuTime) throws IOException {
        addTimes(BUILD, List.of("", "", "passed"), elapsed(), cpuTime);
    }

    synchronized void add(Result result) throws IOException {
        results.add(result);
        progress("%-10s %s".formatted(result.status(), timed(result)));
        Suite suite = result.suite();
        addTimes(
                suite.module().name(),
                List.of(suite.name(), String.join(" ", suite.properties()), result.status()),
                result.time(),
                result.cpuTime());
        JunitXml.write(
                xmlFolder,
                results.stream()
                        .filter(each -> each.suite().className().equals(suite.className()))
                        .toList());
    }

    synchronized boolean hasFailures() {
        return results.stream().anyMatch(Result::hasFailed);
    }

    synchronized void printSummary() {
        section(
                "Slowest classes",
                results.stream()
                        .sorted(Comparator.comparing(Result::time).reversed())
                        .limit(SLOWEST)
                        .map(Report::timed));
        section("CPU time, with child processes", cpuTimes());
        section(
                "Stopped before their end",
                results.stream().filter(result -> !result.isFinished()).map(Report::timed));
        section(
                "Skipped",
                all(Event.Kind.SKIPPED)
                        .map(skip -> skip.field(0) + ": " + skip.field(1))
                        .distinct());
        section("Failed", results.stream().flatMap(Report::failures));
        out.printf(
                "%n%d passed, %d failed, %d skipped%n",
                all(Event.Kind.PASSED).count(),
                all(Event.Kind.FAILED).count(),
                all(Event.Kind.SKIPPED).count());
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    private void addTimes(String module, List<String> columns, Duration time, Duration cpuTime)
            throws IOException {
        cpuTimeByModule.merge(module, cpuTime, Duration::plus);
        times.append(
                String.format(
                        Locale.ROOT,
                        "%s\t%s\t%.2f\t%.2f\n",
                        module,
                        String.join("\t", columns),
                        seconds(time),
                        seconds(cpuTime)));
        Files.writeString(timesFile, times);
    }

    private Stream<String> cpuTimes() {
        Duration total = cpuTimeByModule.values().stream().reduce(Duration.ZERO, Duration::plus);
        return Stream.concat(
                        cpuTimeByModule.entrySet().stream()
                                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder())),
                        Stream.of(Map.entry("total", total)))
                .map(row -> cpuTimeLine(row.getKey(), row.getValue()));
    }

    /// An exceeded budget fails nothing, because CPU time depends on the machine and its load.
    private String cpuTimeLine(String module, Duration time) {
        String line = "%7.1f s  %s".formatted(seconds(time), module);
        Duration budget = budgets.get(module);
        if (budget == null) {
            return line;
        }
        return "%-28s %s %d s"
                .formatted(
                        line,
                        time.compareTo(budget) > 0 ? "OVER its budget of" : "budget",
                        budget.toSeconds());
    }

    private static double seconds(Duration time) {
        return time.toMillis() / 1e3;
    }

    private static Stream<String> failures(Result result) {
        return result.all(Event.Kind.FAILED).stream()
                .map(failure ->
                        "%s%n    log:    %s%n    repeat: tests/run %s"
                                .formatted(
                                        failure.field(1),
                                        result.log(),
                                        result.argumentsToRepeat(failure)));
    }

    private static String timed(Result result) {
        return "%s (%.1f s, CPU %.1f s)"
                .formatted(
                        result.suite().title(), seconds(result.time()), seconds(result.cpuTime()));
    }

    private Stream<Event> all(Event.Kind kind) {
        return results.stream().flatMap(result -> result.all(kind).stream());
    }

    private void section(String heading, Stream<String> lines) {
        String text = lines.map(line -> "  " + line + "\n").collect(Collectors.joining());
        if (!text.isEmpty()) {
            out.print("\n" + heading + ":\n" + text);
        }
    }
}
