package io.quorate.testing.runner;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Runs every suite once. A worker stays with its module, whose code the JIT has compiled by then.
final class FixedSchedule implements Schedule {
    private static final List<String> WITH_REAL_CLUSTERS =
            List.of("tests/cluster", "tests/clients", "tests/sqllogic", "server", "embedded");

    private final List<Suite> waiting;
    private final List<Suite> running = new ArrayList<>();
    private final int processors;
    private final Duration hangLimit;

    /// @param suites those of the slowest modules first
    FixedSchedule(List<Suite> suites, int processors, Duration hangLimit) {
        waiting = new ArrayList<>(suites);
        this.processors = processors;
        this.hangLimit = hangLimit;
    }

    @Override
    public synchronized Optional<Suite> next(Optional<Suite> previous) {

        Optional<Suite> next =
                previous.flatMap(last -> waiting.stream().filter(last::sharesJvmWith).findFirst())
                        .or(() ->
                                waiting.stream()
                                        .filter(each -> count(running, each) == 0)
                                        .min(Comparator.comparing(this::crowdsRealClusters)))
                        .or(this::ofLongestQueue);
        next.ifPresent(waiting::remove);
        next.ifPresent(running::add);
        return next;
    }

    @Override
    public Duration timeLimit() {
        return ChronoUnit.FOREVER.getDuration();
    }

    @Override
    public Duration hangLimit(Suite suite) {
        return hangLimit;
    }

    @Override
    public synchronized void finish(Result result) {
        running.remove(result.suite());
    }

    /// Real nodes use CPU time for as long as they live, so they cost more when they slow each other down.
    private boolean crowdsRealClusters(Suite suite) {
        return hasRealClusters(suite)
                && running.stream().filter(FixedSchedule::hasRealClusters).count()
                        >= Math.max(1, processors / 2);
    }

    private static boolean hasRealClusters(Suite suite) {
        return WITH_REAL_CLUSTERS.contains(suite.module().name());
    }

    /// A second JVM for a module has to warm up too, which pays only on a free processor.
    private Optional<Suite> ofLongestQueue() {
        return running.size() >= processors
                ? Optional.empty()
                : waiting.stream()
                        .max(
                                Comparator.comparingLong(
                                        each -> count(waiting, each) / count(running, each)));
    }

    private static long count(List<Suite> suites, Suite like) {
        return suites.stream().filter(like::sharesJvmWith).count();
    }
}
