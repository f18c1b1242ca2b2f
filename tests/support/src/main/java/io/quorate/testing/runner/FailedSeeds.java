package io.quorate.testing.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/// The list of seeds that have failed in the long tier, which the default tier repeats. A line holds arguments of `tests/run`.
record FailedSeeds(Path file) {
    List<List<String>> read() throws IOException {
        return Files.readAllLines(file).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> List.of(line.strip().split(" +")))
                .toList();
    }

    /// Leaves out suites that are known to take many minutes.
    void addFrom(Result result) throws IOException {
        if (!result.suite().knownTime().isZero()) {
            return;
        }
        for (Event failure : result.all(Event.Kind.FAILED)) {
            String line = result.argumentsToRepeat(failure);
            if (!failure.field(2).isEmpty() && !Files.readAllLines(file).contains(line)) {
                Files.writeString(file, line + "\n", StandardOpenOption.APPEND);
            }
        }
    }
}
