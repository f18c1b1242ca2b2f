package io.quorate.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LabCommandTest {
    @TempDir Path directory;

    @Test
    void aBrokenLabWritesItsPageAndPrintsTheSameRun() {
        Path page = directory.resolve("lab.html");
        assertThat(run(1, "lab", "stale-leader", "--break", "--html", page.toString()))
                .isEqualTo(run(1, "lab", "stale-leader", "--break"));
        assertThat(page)
                .content(StandardCharsets.UTF_8)
                .contains("serves the read: x = 1", "function drawLanes")
                .doesNotContain("{{", " src=", " href=");
    }

    @Test
    void aLabWithoutASafetyRuleRefusesToBreakIt() {
        Path page = directory.resolve("lab.html");
        assertThat(run(2, "lab", "slow-node", "--break", "--html", page.toString()))
                .contains(
                        "slow-node is about availability",
                        "--break works with lost-reply, log-conflict");
        assertThat(page).doesNotExist();
    }

    @Test
    void theOptionsNeedALab() {
        assertThat(run(2, "lab", "--break")).contains("need the name of a lab");
    }

    @Test
    void aPageThatCannotBeWrittenFailsBeforeTheRun() {
        Path page = directory.resolve("missing/lab.html");
        assertThat(run(1, "lab", "stale-leader", "--html", page.toString()))
                .isEqualToIgnoringNewLines("quorate: " + page + ": no such file or directory");
    }

    @Test
    void aLabThatHangsEndsWithItsOwnStatusAndOneLine() throws InterruptedException {
        Semaphore end = new Semaphore(0);
        try {
            assertUnfinished(
                    "the run hangs",
                    hang -> {
                        hang.accept("the run hangs");
                        end.acquireUninterruptibly();
                        return true;
                    });
        } finally {
            end.release();
        }
    }

    @Test
    void aFailureOfTheSimulatorIsNoAnomaly() throws InterruptedException {
        assertUnfinished(
                "uncaught in n1",
                _ -> {
                    throw new AssertionError("uncaught in n1\nseed 1\n    at a.Frame");
                });
    }

    private static void assertUnfinished(String reason, LabCommand.Run run)
            throws InterruptedException {
        StringWriter text = new StringWriter();
        assertThat(LabCommand.statusOf(run, new PrintWriter(text))).isEqualTo(3);
        assertThat(text.toString().lines())
                .containsExactly("quorate: the lab could not finish: " + reason);
    }

    private static String run(int status, String... arguments) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        int exit = QuorateCommand.commandLine(Map.of()).setOut(out).setErr(out).execute(arguments);
        assertThat(exit).as("%s", text).isEqualTo(status);
        return text.toString();
    }
}
