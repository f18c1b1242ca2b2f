package io.quorate.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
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

    private static String run(int status, String... arguments) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        int exit = QuorateCommand.commandLine(Map.of()).setOut(out).setErr(out).execute(arguments);
        assertThat(exit).as("%s", text).isEqualTo(status);
        return text.toString();
    }
}
