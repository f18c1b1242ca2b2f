package io.quorate.labs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Scaled
@DefaultTier
class BrokenRulesTest {
    /// For each lab, a pattern of the wrong answer and the check that then fails.
    private static final Map<String, String> ANOMALIES =
            Map.of(
                    "lost-reply", "-> 120\n.*FAILED +a deposit",
                    "log-conflict",
                            "(?s)applies index 4 of term 1: x = 3.*FAILED +all replicas applied",
                    "stale-leader", "serves the read: x = 1\n.*FAILED +it did not serve",
                    "partition",
                            "(?s)-> UPDATE 1\n[^\n]*FAILED +the minority cannot write.*-> 20\n.*-> 30\n",
                    "two-phase-crash", "-> 70, 100\n.*FAILED +a crash after the decision",
                    "contention", "-> 1\n.*FAILED +the counter equals",
                    "write-skew", "-> 0\n.*FAILED +SERIALIZABLE",
                    "read-consistency",
                            "follower +saw .*NOT linearizable\n.*FAILED +follower reads",
                    "corrupt-replica", "-> alicd\n.*FAILED +the replica with the wrong row");

    static Stream<LabScript> safetyLabs() {
        return LabScript.all().stream().filter(lab -> lab.rule() != null);
    }

    @ParameterizedTest
    @MethodSource("safetyLabs")
    void showsItsAnomalyWithTheRuleOff(LabScript lab) {
        for (long seed : Seeds.from(1, 1, 30)) {
            StringWriter text = new StringWriter();
            boolean passed = lab.withRuleOff().run(seed, new PrintWriter(text));
            assertThat(text.toString())
                    .contains("Rule TURNED OFF: " + lab.rule(), "(rule off)")
                    .containsPattern(ANOMALIES.get(lab.id()))
                    .doesNotContain("no node halted");
            assertThat(passed).isFalse();
        }
    }
}
