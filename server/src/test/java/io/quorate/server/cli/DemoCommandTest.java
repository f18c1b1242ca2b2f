package io.quorate.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.DefaultTier;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

@DefaultTier
final class DemoCommandTest {
    @Test
    void theThreeThingsWorkAndAMajorityStays() {
        String tour =
                DemoCommand.TOUR
                        .lines()
                        .filter(line -> line.startsWith(" "))
                        .collect(Collectors.joining("\n"));
        String input = tour + "\n\\kill 2\nSELECT count(*) FROM purchase;\n\\kill 3\n";
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StringWriter err = new StringWriter();
        DemoCommand demo =
                new DemoCommand(
                        new ByteArrayInputStream(input.getBytes(UTF_8)),
                        new PrintStream(out, true, UTF_8));

        assertThat(new CommandLine(demo).setErr(new PrintWriter(err)).execute()).isOne();

        assertThat(out.toString(UTF_8))
                .as(err.toString())
                .containsSubsequence(
                        "Lima",
                        "(7 rows)",
                        "leader",
                        "Node 1 is down",
                        "UPDATE 20",
                        "Node 1 is back",
                        "Node 2 is down",
                        "2000");
        assertThat(err.toString()).contains("in a new session", "a node is down already");
    }
}
