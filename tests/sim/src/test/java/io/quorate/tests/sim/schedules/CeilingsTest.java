package io.quorate.tests.sim.schedules;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.tests.sim.schedules.Explanation.Match;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The ceilings leave room for chance in a short run, and little in a long one.
class CeilingsTest {
    @Test
    void aFewSchedulesMayAllNeedOneDifference() {
        assertThatCode(run(Difference.SERIALIZATION_FAILURE, 5, 5)::judge)
                .doesNotThrowAnyException();
        assertThatCode(run(Difference.IGNORED_NOWAIT, 2, 2)::judge).doesNotThrowAnyException();
    }

    @Test
    void needlessAbortsFailTheDefaultRun() {
        assertThatCode(run(Difference.SERIALIZATION_FAILURE, 40, 200)::judge)
                .doesNotThrowAnyException();
        assertThatThrownBy(run(Difference.SERIALIZATION_FAILURE, 50, 200)::judge)
                .hasMessageContaining("SERIALIZATION_FAILURE explains 50 of 200 schedules");
    }

    @Test
    void aSmallExcessFailsALongRun() {
        assertThatCode(run(Difference.SERIALIZATION_FAILURE, 2_500, 20_000)::judge)
                .doesNotThrowAnyException();
        assertThatThrownBy(run(Difference.SERIALIZATION_FAILURE, 2_700, 20_000)::judge)
                .hasMessageContaining("SERIALIZATION_FAILURE explains 2700 of 20000 schedules");
    }

    @Test
    void everyWeakerWayOfPassingHasACeiling() {
        Stream.<Explanation>concat(Stream.of(Match.values()), Stream.of(Difference.values()))
                .filter(explanation -> !explanation.equals(Match.SAME))
                .forEach(explanation ->
                        assertThatThrownBy(run(explanation, 400, 2_000)::judge)
                                .hasMessageContaining(explanation + " explains 400"));
    }

    /// Counts a run in which `count` schedules need the explanation, and the others need none.
    private static Ceilings run(Explanation explanation, int count, int schedules) {
        Ceilings ceilings = new Ceilings();
        for (int i = 0; i < schedules; i++) {
            ceilings.add(i < count ? explanation : Match.SAME);
        }
        return ceilings;
    }
}
