package io.quorate.labs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Scaled
@DefaultTier
class LabTest {

    @ParameterizedTest
    @MethodSource("io.quorate.labs.LabScript#all")
    void passesItsChecksWithAShortTimeline(LabScript lab) {
        for (long seed : Seeds.from(1, 1, 30)) {
            assertThat(run(lab, seed).lines().count()).isBetween(8L, 50L);
        }
    }

    @Test
    void aSeedRepeatsItsTimelineAndAnotherDoesNot() {
        assertThat(run(Lab.LOG_CONFLICT.script(), 1))
                .isEqualTo(run(Lab.LOG_CONFLICT.script(), 1))
                .isNotEqualTo(run(Lab.LOG_CONFLICT.script(), 2).replace("seed 2", "seed 1"));
    }

    private static String run(LabScript lab, long seed) {
        StringWriter text = new StringWriter();
        boolean passed = lab.run(seed, new PrintWriter(text));
        assertThat(passed).as("%s", text).isTrue();
        return text.toString();
    }
}
