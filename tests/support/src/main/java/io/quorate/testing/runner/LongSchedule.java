package io.quorate.testing.runner;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Runs suites until its time ends, in the order of the [Journal]. Each round over all suites has new seeds.
final class LongSchedule implements Schedule {
    private static final long TURN_SECONDS_MIN = 5;

    private final List<Suite> suites;
    private final Journal journal;
    private final FailedSeeds failedSeeds;
    private final long endNanos;
    private final long turnSeconds;
    private final List<Suite> round = new ArrayList<>();

    /// The first seed of each suite that is running.
    private final Map<Suite, Long> running = new HashMap<>();

    private long firstSeed;

    LongSchedule(List<Suite> suites, Duration time, Journal journal, FailedSeeds failedSeeds) {
        this.suites = new ArrayList<>(suites);
        this.journal = journal;
        this.failedSeeds = failedSeeds;
        endNanos = System.nanoTime() + time.toNanos();
        // A class has several seeded tests, and each gets a turn.
        turnSeconds = Math.max(TURN_SECONDS_MIN, time.toSeconds() / (3L * suites.size()));
    }

    @Override
    public synchronized Optional<Suite> next(Optional<Suite> previous) throws IOException {
        suites.removeIf(suite -> journal.timeNeeded(suite).compareTo(timeLimit()) >= 0);
        round.retainAll(suites);
        if (round.isEmpty()) {
            firstSeed = journal.unusedSeed();
            suites.stream()
                    .filter(suite ->
                            running.keySet().stream()
                                    .noneMatch(each -> each.name().equals(suite.name())))
                    .sorted(Comparator.comparingLong(journal::rank))
                    .forEach(round::add);
        }
        // Suites of one module compete for the same resource, such as memory for node processes.
        Optional<Suite> next =
                round.stream()
                        .filter(suite ->
                                running.keySet().stream()
                                        .noneMatch(each -> each.module() == suite.module()))
                        .findFirst()
                        .or(() -> round.stream().findFirst());
        if (next.isEmpty()) {
            return next;
        }
        round.remove(next.get());
        long first = journal.unfinishedSeed(next.get()).orElse(firstSeed);
        Suite suite =
                next.get()
                        .withProperties(
                                List.of(
                                        Suite.LONG_FORM,
                                        "-Dquorate.first=" + first,
                                        "-Dquorate.turn=" + turnSeconds));
        running.put(suite, first);
        journal.add(suite, first, Duration.ZERO, Journal.STARTED);
        return Optional.of(suite);
    }

    @Override
    public Duration timeLimit() {
        return Duration.ofNanos(endNanos - System.nanoTime());
    }

    @Override
    public Duration hangLimit(Suite suite) {
        return HANG_LIMIT.plus(suite.knownTime().multipliedBy(2));
    }

    @Override
    public synchronized void finish(Result result) throws IOException {
        Suite suite = result.suite();
        journal.add(suite, running.getOrDefault(suite, firstSeed), result.time(), result.status());
        running.remove(suite);
        failedSeeds.addFrom(result);
        if (result.hasFailed() || result.all(Event.Kind.PASSED).isEmpty()) {
            suites.removeIf(each -> each.name().equals(suite.name()));
        }
    }
}
