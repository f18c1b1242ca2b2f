package io.quorate.tests.sim.schedules;

import io.quorate.tests.sim.schedules.Judgement.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Reduces a failed schedule to a small script that fails for the same reason on a new cluster.
final class ScheduleShrinker {
    private final Runner postgres;

    /// The smallest script so far, and its failure.
    private ScheduleScript script;

    private Failure failure;

    private ScheduleShrinker(Runner postgres, ScheduleScript script, Failure failure) {
        this.postgres = postgres;
        this.script = script;
        this.failure = failure;
    }

    /// Shrinks the last schedule of a comparison, and stops its cluster. Returns the text of the
    /// script, with the reason and the answers of both databases as comments.
    ///
    /// @param isThorough also removes definitions and earlier schedules, at a new cluster for each
    static String shrink(
            Runner postgres, Comparison comparison, Failure failure, boolean isThorough) {
        ScheduleScript whole = comparison.script();
        // An attempt is cheap on the running cluster.
        Schedule shortest =
                shrinkSteps(
                        whole.schedules().getLast(),
                        simpler -> failure.recursIn(comparison.judge(simpler)));
        comparison.close();

        // A failure may depend on what earlier schedules have left, such as a cached plan.
        ScheduleShrinker shrinker = new ScheduleShrinker(postgres, whole, failure);
        boolean failsAlone = shrinker.adopts(whole.with(List.of(shortest)));
        if (!failsAlone && !shrinker.adopts(whole)) {
            return "# The failure did not recur on a new cluster.\n" + shrinker.text();
        }
        if (isThorough) {
            if (!failsAlone) {
                shrinker.removeEarlierSchedules();
                IntStream.range(0, shrinker.script.schedules().size())
                        .forEach(shrinker::removeSteps);
            }
            shrinker.removeDefinitions();
        }
        return shrinker.text();
    }

    /// Removes steps and settings for as long as the failure recurs.
    private static Schedule shrinkSteps(Schedule schedule, Predicate<Schedule> recurs) {
        for (Schedule simpler : schedule.simplifications()) {
            if (recurs.test(simpler)) {
                return shrinkSteps(simpler, recurs);
            }
        }
        return schedule;
    }

    /// Removes runs of consecutive schedules, and halves their length in each round.
    private void removeEarlierSchedules() {
        for (int length = script.schedules().size() / 2; length > 0; length /= 2) {
            for (int end = script.schedules().size() - 1; end > 0; end -= length) {
                List<Schedule> fewer = new ArrayList<>(script.schedules());
                fewer.subList(Math.max(0, end - length), end).clear();
                adopts(script.with(fewer));
            }
        }
    }

    private void removeSteps(int position) {
        shrinkSteps(
                script.schedules().get(position),
                simpler -> {
                    List<Schedule> schedules = new ArrayList<>(script.schedules());
                    schedules.set(position, simpler);
                    return adopts(script.with(schedules));
                });
    }

    private void removeDefinitions() {
        Schema schema = script.schema();
        for (String statement :
                Stream.concat(schema.definitions().stream(), schema.placement().stream())
                        .toList()
                        .reversed()) {
            adopts(script.with(script.schema().without(statement)));
        }
    }

    /// Takes the candidate as the smallest script if it fails for the same reason.
    private boolean adopts(ScheduleScript candidate) {
        if (candidate.replay(postgres) instanceof Failure again && failure.recursIn(again)) {
            script = candidate;
            failure = again;
            return true;
        }
        return false;
    }

    private String text() {
        return comment(failure.reason()) + script.text() + "\n" + comment(failure.details());
    }

    private static String comment(String text) {
        return text.lines().map(line -> ("# " + line).strip() + "\n").collect(Collectors.joining());
    }
}
