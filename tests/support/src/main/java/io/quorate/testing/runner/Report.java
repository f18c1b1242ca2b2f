package io.quorate.testing.runner;

import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Prints a line for each suite as it ends, and the summary of a run.
final class Report {
    private static final int SLOWEST = 10;

    private final PrintStream out;
    private final long startNanos = System.nanoTime();
    private final List<Result> results = new ArrayList<>();

    Report(PrintStream out) {
        this.out = out;
    }

    void progress(String text) {
        Duration time = Duration.ofNanos(System.nanoTime() - startNanos);
        out.printf("%3d:%02d %s%n", time.toMinutes(), time.toSecondsPart(), text);
    }

    synchronized void add(Result result) {
        results.add(result);
        progress("%-10s %s".formatted(result.status(), timed(result)));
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
        String cpu =
                result.all(Event.Kind.DONE).stream()
                        .map(done -> ", CPU %.1f s".formatted(Long.parseLong(done.field(0)) / 1e3))
                        .collect(Collectors.joining());
        return "%s (%.1f s%s)"
                .formatted(result.suite().title(), result.time().toMillis() / 1e3, cpu);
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
