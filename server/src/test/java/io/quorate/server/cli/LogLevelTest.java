package io.quorate.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tools.bank.cluster.NodeProcesses;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The level at which the nodes in a command's process log.
final class LogLevelTest {
    private static final String WARNING = "a node warns";
    private static final String ERROR = "a node fails";

    @Test
    void scratchNodeLogsOnlyErrors() throws IOException {
        assertThat(output("migrate", Map.of())).contains(ERROR).doesNotContain(WARNING);
    }

    @Test
    void environmentOverridesThat() throws IOException {
        assertThat(output("migrate", Map.of("QUORATE_LOG", "warn"))).contains(WARNING);
    }

    @Test
    void realNodeLogsWarnings() throws IOException {
        assertThat(output("node", Map.of())).contains(WARNING);
    }

    private static String output(String command, Map<String, String> environment)
            throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(
                        NodeProcesses.commandLine(
                                LogsAtExit.class.getName(), List.of(command, "--help")));
        builder.environment().remove("QUORATE_LOG");
        builder.environment().putAll(environment);
        return new String(
                builder.redirectErrorStream(true).start().getInputStream().readAllBytes(),
                StandardCharsets.UTF_8);
    }

    /// Runs a command, and then logs as a node would.
    static final class LogsAtExit {
        private LogsAtExit() {}

        public static void main(String[] arguments) {
            Runtime.getRuntime().addShutdownHook(new Thread(LogsAtExit::log));
            QuorateCommand.main(arguments);
        }

        private static void log() {
            Logger log = LoggerFactory.getLogger("io.quorate.raftstore");
            log.warn(WARNING);
            log.error(ERROR);
        }
    }
}
