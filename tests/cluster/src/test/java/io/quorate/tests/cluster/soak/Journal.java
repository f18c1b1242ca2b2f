package io.quorate.tests.cluster.soak;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The events, counts and problems of a run. A problem fails the test only at its end, so one run shows them all.
final class Journal implements AutoCloseable {
    /// As in the nodes' logs.
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.SSS");

    private static final int PROBLEMS_MAX = 200;

    private final PrintWriter file;
    private final Map<String, Long> counts = new TreeMap<>();
    private final List<String> problems = new ArrayList<>();

    @FunctionalInterface
    interface Action {
        void run() throws Exception;
    }

    Journal(Path path) throws IOException {
        file = new PrintWriter(Files.newBufferedWriter(path), true);
    }

    void note(String event) {
        file.println(TIME.format(LocalTime.now(ZoneId.systemDefault())) + " " + event);
    }

    synchronized void count(String what, long amount) {
        counts.merge(what, amount, Long::sum);
    }

    synchronized void maximum(String what, long value) {
        counts.merge(what, value, Math::max);
    }

    synchronized Map<String, Long> counts() {
        return new TreeMap<>(counts);
    }

    synchronized void problem(String text) {
        note("PROBLEM " + text);
        if (problems.size() < PROBLEMS_MAX) {
            problems.add(text);
            System.out.println("PROBLEM " + text);
        }
    }

    void problem(String what, Throwable failure) {
        problem(what + ": " + failure);
        StringWriter trace = new StringWriter();
        failure.printStackTrace(new PrintWriter(trace));
        note(trace.toString());
    }

    /// Runs the action, and records its failure as a problem.
    void check(String what, Action action) {
        try {
            action.run();
        } catch (Exception | AssertionError failure) {
            problem(what, failure);
        }
    }

    synchronized List<String> problems() {
        return List.copyOf(problems);
    }

    @Override
    public void close() {
        file.close();
    }
}
