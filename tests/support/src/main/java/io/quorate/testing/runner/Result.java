package io.quorate.testing.runner;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// What a suite reported.
///
/// @param cpuTime that of its JVM and of the processes that the JVM started
/// @param isFinished false if the run's time ended first
record Result(
        Suite suite,
        List<Event> events,
        Duration time,
        Duration cpuTime,
        boolean isFinished,
        Path log) {
    List<Event> all(Event.Kind kind) {
        return events.stream().filter(event -> event.kind() == kind).toList();
    }

    boolean hasFailed() {
        return !all(Event.Kind.FAILED).isEmpty();
    }

    String status() {
        if (hasFailed()) {
            return "failed";
        }
        if (!isFinished) {
            return "unfinished";
        }
        return all(Event.Kind.SKIPPED).isEmpty() ? "passed" : "partial";
    }

    /// The arguments of `tests/run` that repeat a failure.
    String argumentsToRepeat(Event failure) {
        List<String> words = new ArrayList<>(suite.properties());
        String seeds = failure.field(2);
        if (seeds.startsWith("-Dquorate.seed=")) {
            words.removeAll(suite.seedProperties());
            words.add(seeds);
        } else if (!seeds.isEmpty()) {
            // Only a turn makes the number of seeds vary.
            words.replaceAll(word -> word.startsWith("-Dquorate.turn=") ? seeds : word);
        }
        words.addFirst(failure.field(0));
        return words.stream()
                .map(word ->
                        word.matches("[\\w.#=,/:-]+")
                                ? word
                                : "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" "));
    }
}
