package io.quorate.testing.runner;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// The long tier's record of what it has run: a file with a line for each start and each end of a suite.
final class Journal {
    static final String STARTED = "started";
    private static final Set<String> WITHOUT_RESULT = Set.of(STARTED, "unfinished");

    /// More than any suite uses in one run.
    private static final int SEEDS_PER_ROUND = 100_000;

    private static final Pattern WHOLE_LINE =
            Pattern.compile(
                    "[^\t]+\t[^\t]+\t[^\t]+\t\\d+\t\\d+\t(started|passed|partial|failed|unfinished)");

    /// @param date for human readers; the order of the lines is what counts
    /// @param status [#STARTED], or that of a [Result]
    record Entry(
            String date,
            String commit,
            String suite,
            long firstSeed,
            long seconds,
            String status) {}

    private final Path file;
    private final String commit;
    private final List<Entry> entries = new ArrayList<>();

    /// Ignores a line that a crash has cut off, so that its suite runs again.
    Journal(Path file, String commit) throws IOException {
        this.file = file;
        this.commit = commit;
        String text = Files.exists(file) ? Files.readString(file) : "";
        for (String line : text.lines().filter(WHOLE_LINE.asMatchPredicate()).toList()) {
            String[] at = line.split("\t");
            entries.add(
                    new Entry(
                            at[0],
                            at[1],
                            at[2],
                            Long.parseLong(at[3]),
                            Long.parseLong(at[4]),
                            at[5]));
        }
        if (!text.isEmpty() && !text.endsWith("\n")) {
            Files.writeString(file, "\n", StandardOpenOption.APPEND);
        }
    }

    void add(Suite suite, long firstSeed, Duration time, String status) throws IOException {
        Entry entry =
                new Entry(
                        Instant.now().toString(),
                        commit,
                        suite.name(),
                        firstSeed,
                        time.toSeconds(),
                        status);
        String line =
                String.join(
                        "\t",
                        entry.date(),
                        commit,
                        entry.suite(),
                        "" + firstSeed,
                        "" + entry.seconds(),
                        status);
        Files.writeString(file, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        entries.add(entry);
    }

    /// The first of a range of seeds that have not run. A new journal begins at random, so that machines differ.
    long unusedSeed() {
        return SEEDS_PER_ROUND
                + entries.stream()
                        .mapToLong(Entry::firstSeed)
                        .max()
                        .orElseGet(() -> new Random().nextLong(100, 10_000) * SEEDS_PER_ROUND);
    }

    /// The first seed of the suite's last run, if that was stopped. It gets the same seeds again, because one of them may hang.
    Optional<Long> unfinishedSeed(Suite suite) {
        return last(suite, _ -> true)
                .filter(entry -> WITHOUT_RESULT.contains(entry.status()))
                .map(Entry::firstSeed);
    }

    /// Orders suites by urgency: those that failed, those that never ended, and then by the age of their last result.
    long rank(Suite suite) {
        return lastResult(suite)
                .map(entry -> entry.status().equals("failed") ? -2 : entries.lastIndexOf(entry))
                .orElse(-1);
    }

    /// The least time that is worth giving a suite. If it was stopped, that is twice what it had.
    Duration timeNeeded(Suite suite) {
        long seconds =
                last(suite, entry -> !entry.status().equals(STARTED))
                        .filter(entry -> entry.status().equals("unfinished"))
                        .map(entry -> 2 * entry.seconds())
                        .orElse(0L);
        return Duration.ofSeconds(Math.max(seconds, suite.knownTime().toSeconds()));
    }

    /// Prints the suites that have not passed at this commit, grouped by their last result.
    void printCoverage(List<Suite> suites, PrintStream out) {
        Map<String, List<String>> groups = new TreeMap<>();
        int current = 0;
        for (Suite suite : suites) {
            Optional<Entry> last = lastResult(suite);
            if (last.filter(each -> each.status().equals("passed") && each.commit().equals(commit))
                    .isPresent()) {
                current++;
                continue;
            }
            long minutes = timeNeeded(suite).toMinutes();
            groups.computeIfAbsent(
                            last.map(Journal::heading).orElse("Never run to the end"),
                            _ -> new ArrayList<>())
                    .add(
                            suite.title()
                                    + (minutes > 0 ? " (needs over " + minutes + " minutes)" : ""));
        }
        groups.forEach((heading, titles) -> {
            out.printf("%n%s (%d):%n", heading, titles.size());
            titles.forEach(title -> out.println("  " + title));
        });
        out.printf(
                "%n%d of %d suites have passed at %s. The journal is %s.%n",
                current, suites.size(), commit, file);
    }

    private static String heading(Entry entry) {
        return switch (entry.status()) {
            case "passed" -> "Not run since " + entry.commit();
            case "partial" -> "Skipped tests at " + entry.commit();
            default -> "Failed at " + entry.commit();
        };
    }

    private Optional<Entry> lastResult(Suite suite) {
        return last(suite, entry -> !WITHOUT_RESULT.contains(entry.status()));
    }

    private Optional<Entry> last(Suite suite, Predicate<Entry> condition) {
        return entries.reversed().stream()
                .filter(entry -> entry.suite().equals(suite.name()) && condition.test(entry))
                .findFirst();
    }
}
