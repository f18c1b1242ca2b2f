package io.quorate.testing.runner;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Runs every suite once. A worker stays with its module, whose code the JIT has compiled by then.
final class FixedSchedule implements Schedule {
    private final List<Suite> waiting;
    private final List<Suite> running = new ArrayList<>();
    private final int processors;
    private final Duration timeLimit;

    /// @param suites those of the slowest modules first
    FixedSchedule(List<Suite> suites, int processors, Duration timeLimit) {
        waiting = new ArrayList<>(suites);
        this.processors = processors;
        this.timeLimit = timeLimit;
    }

    @Override
    public synchronized Optional<Suite> next(Optional<Suite> previous) {
        previous.ifPresent(running::remove);
        Optional<Suite> next =
                previous.flatMap(last -> waiting.stream().filter(last::sharesJvmWith).findFirst())
                        .or(() ->
                                waiting.stream()
                                        .filter(each -> count(running, each) == 0)
                                        .findFirst())
                        .or(this::ofLongestQueue);
        next.ifPresent(waiting::remove);
        next.ifPresent(running::add);
        return next;
    }

    @Override
    public Duration timeLimit() {
        return timeLimit;
    }

    @Override
    public Result finish(Result result) {
        if (result.isFinished()) {
            return result;
        }
        List<Event> events = new ArrayList<>(result.events());
        events.add(
                Worker.failure(
                        result.suite(), "no end after " + timeLimit.toMinutes() + " minutes"));
        return new Result(result.suite(), events, result.time(), false, result.log());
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
