package io.quorate.labs;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Scaled
@DefaultTier
class LabTest {
    /// For each lab, a pattern of the messages or figures that it is about.
    private static final Map<String, String> SUBJECTS =
            Map.ofEntries(
                    Map.entry(
                            "lost-reply",
                            "n2>n1 +committed (@\\d+); LOST.*OnePhaseCommit row 1 for txn A.*committed \\1\n"),
                    Map.entry(
                            "log-conflict",
                            "logs before.*4/t1 x = 3.*AppendEntries[^\n]*3/t\\d no-op.*truncates indexes 3 to 4.*logs afterwards"),
                    Map.entry("stale-leader", "RequestVote.*wakes up.*refuses the read"),
                    Map.entry(
                            "partition",
                            "n1>n3 +AppendEntries[^\n]*LOST.*n3>n1 +PreVote[^\n]*LOST"),
                    Map.entry(
                            "two-phase-crash",
                            "roll back.*row 1 = 100.*roll forward.*row 2 = 130.*administrator.*three-phase commit"),
                    Map.entry(
                            "contention",
                            "conflict: txn A has changed row 1.*lock granted.*has synced its log"),
                    Map.entry(
                            "write-skew", "Validate the reads.*conflict: txn . has changed row 1"),
                    Map.entry("map-reduce", "is killed.*Run task \\S+ \\(attempt 2\\)"),
                    Map.entry("slow-node", "pauses \\d{3,} ms per second.*syncs in 70\\d"),
                    Map.entry(
                            "read-consistency",
                            "ReadIndex.*saw write 1, read 0, write 2, read 0: NOT linearizable"),
                    Map.entry(
                            "corrupt-replica",
                            "CRC is wrong.*SHA-256.*n1>n2 +AppendEntries[^\n]*chuck"),
                    Map.entry(
                            "handshake",
                            "has its y back.*old copies.*refuses the PAY.*SYN-ACK.*RST"),
                    Map.entry(
                            "four-generals",
                            "Order attack.*Relay retreat.*lt1 +decides to retreat, from the votes attack, retreat\n"),
                    Map.entry(
                            "quorum-overwrite",
                            "writes x=20 v2 back.*returned 10, 20, 20: linearizable"),
                    Map.entry(
                            "three-phase",
                            "p1 is committed, p2 is prepared.*PreAbort.*p1 +is blocked: it finds no majority"));

    @ParameterizedTest
    @MethodSource("io.quorate.labs.LabScript#all")
    void passesItsChecksWithAShortTimeline(LabScript lab) {
        for (long seed : Seeds.from(1, 1, 30)) {
            String text = run(lab, seed);
            assertThat(text)
                    .containsPattern("(?s)" + SUBJECTS.get(lab.id()))
                    .doesNotContain("rule off");
            assertThat(text.lines()).hasSizeBetween(8, 150);
        }
    }

    @Test
    void aSeedRepeatsItsTimelineAndAnotherDoesNot() {
        assertThat(run(lab("log-conflict"), 1))
                .isEqualTo(run(lab("log-conflict"), 1))
                .isNotEqualTo(run(lab("log-conflict"), 2).replace("seed 2", "seed 1"));
    }

    @Test
    void theLogsOfTwoPhaseCrashShowThePrewritesAndTheDecision() throws IOException {
        StringBuilder page = new StringBuilder();
        assertThat(lab("two-phase-crash").run(1, new PrintWriter(new StringWriter()), page))
                .isTrue();
        assertThat(page.toString())
                .contains(
                        "\"content\":\"prewrite row 2 = 130\"",
                        "\"content\":\"roll back row 1\"",
                        "\"content\":\"commit row 1 = 70\"");
    }

    private static LabScript lab(String id) {
        return LabScript.all().stream()
                .filter(lab -> lab.id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    private static String run(LabScript lab, long seed) {
        StringWriter text = new StringWriter();
        boolean passed = lab.run(seed, new PrintWriter(text));
        assertThat(passed).as("%s", text).isTrue();
        return text.toString();
    }
}
