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
            Map.ofEntries(
                    Map.entry("lost-reply", "-> 120\n.*FAILED +a deposit"),
                    Map.entry(
                            "log-conflict",
                            "(?s)applies index 4 of term 1: x = 3.*FAILED +all replicas applied"),
                    Map.entry("stale-leader", "serves the read: x = 1\n.*FAILED +it did not serve"),
                    Map.entry(
                            "partition",
                            "(?s)-> UPDATE 1\n[^\n]*FAILED +the minority cannot write.*-> 20\n.*-> 30\n"),
                    Map.entry(
                            "two-phase-crash", "-> 70, 100\n.*FAILED +a crash after the decision"),
                    Map.entry("contention", "-> 1\n.*FAILED +the counter equals"),
                    Map.entry("write-skew", "-> 0\n.*FAILED +SERIALIZABLE"),
                    Map.entry(
                            "read-consistency",
                            "follower +saw .*NOT linearizable\n.*FAILED +follower reads"),
                    Map.entry(
                            "corrupt-replica",
                            "-> alicd\n.*FAILED +the replica with the wrong row"),
                    Map.entry(
                            "handshake", "has received 20,.*\n.*FAILED +the payment is made once"),
                    Map.entry(
                            "four-generals",
                            "(will attack.*will retreat|will retreat.*will attack).*\n.*FAILED +the loyal lieutenants agree"),
                    Map.entry(
                            "quorum-overwrite",
                            "returned 10, 20, 10: NOT linearizable\n.*FAILED +no read returns"),
                    Map.entry(
                            "three-phase",
                            "p1 is committed, p2 is aborted, p3 is aborted\n.*FAILED +all that decide"));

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
