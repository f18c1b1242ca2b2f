package io.quorate.tests.sim.schedules;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.sim.schedules.Explanation.Match;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Counts the schedules that pass by each [Explanation], and bounds their shares.
///
/// The oracle judges one schedule at a time, and cannot tell a needless abort from one that a
/// [Difference] was written for. Only their number shows that Quorate has become worse.
final class Ceilings {
    /// The chance that a count exceeds its bound, if its true share is exactly the ceiling.
    private static final double FALSE_ALARM = 1e-6;

    private final Map<Explanation, Integer> counts =
            new TreeMap<>(Comparator.comparing(Explanation::toString));

    /// Returns the highest share of schedules that may need an explanation.
    /// `docs/internals/testing.md` has the measured shares.
    private static double percentMax(Explanation explanation) {
        return switch (explanation) {
            case Match.SAME -> 100;
            // It has a wider margin, because its share varies most between schemas.
            case Match.STATEMENT_ORDER -> 13;
            case Match.SERIAL_ORDER -> 4;
            case Match.SECOND_RUN -> 1;
            case Difference.SERIALIZATION_FAILURE -> 12;
            case Difference.OPTIMISTIC_ROLLBACK -> 3.5;
            case Difference.QUERY_BESIDE_DDL, Difference.DEADLOCK_VICTIM -> 0.8;
            case Match.NO_FALSE_CONFLICT,
                    Difference.RESUMED_WAITERS,
                    Difference.PARTIAL_LOCKS,
                    Difference.IGNORED_NOWAIT,
                    Difference.EARLY_VIOLATION,
                    Difference.OPTIMISTIC_WRITES,
                    Difference.REPLACED_FUNCTION,
                    Difference.OPTIMISTIC_QUERY ->
                    0.3;
        };
    }

    void add(Explanation explanation) {
        counts.merge(explanation, 1, Integer::sum);
    }

    int total() {
        return counts.values().stream().mapToInt(Integer::intValue).sum();
    }

    /// Fails if an explanation was needed more often than its ceiling and chance allow.
    void judge() {
        int total = total();
        List<String> excesses = new ArrayList<>();
        counts.forEach((explanation, count) -> {
            int allowed = countMax(explanation, total);
            if (count > allowed) {
                excesses.add(
                        "%s explains %d of %d schedules, but its ceiling of %s %% allows %d"
                                .formatted(
                                        explanation,
                                        count,
                                        total,
                                        percentMax(explanation),
                                        allowed));
            }
        });
        assertThat(excesses).as("explanations above their ceilings").isEmpty();
    }

    /// Returns how many of the schedules may need an explanation. This is the binomial quantile
    /// for [#FALSE_ALARM], which is generous for a few schedules and nears the ceiling for many.
    private static int countMax(Explanation explanation, int schedules) {
        double share = percentMax(explanation) / 100;
        if (share >= 1) {
            return schedules;
        }
        // The chance of a low count underflows for thousands of schedules, but not its logarithm.
        double logChance = schedules * Math.log1p(-share);
        double chanceOfMore = 1 - Math.exp(logChance);
        int count = 0;
        while (count < schedules && chanceOfMore > FALSE_ALARM) {
            logChance += Math.log((schedules - count) * share / ((count + 1) * (1 - share)));
            chanceOfMore -= Math.exp(logChance);
            count++;
        }
        return count;
    }

    @Override
    public String toString() {
        return counts.toString();
    }
}
