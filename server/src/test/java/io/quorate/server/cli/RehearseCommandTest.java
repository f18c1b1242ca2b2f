package io.quorate.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.DefaultTier;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The statements that the JVM learns from are answered, all of them.
@DefaultTier
final class RehearseCommandTest {
    @TempDir private Path data = Path.of("");

    @Test
    void aRehearsalRunsToItsEnd() {
        StringWriter out = new StringWriter();
        int status =
                QuorateCommand.run(new PrintWriter(out), "rehearse", "--data", data.toString());
        assertThat(status).as(out.toString()).isZero();
    }
}
