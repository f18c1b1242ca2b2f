package io.quorate.testing.runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class CpuMeterTest {
    static final long BUSY_MILLIS = 500;

    /// A script that loops until it has used [#BUSY_MILLIS] of CPU time, however loaded the machine is.
    static final String BUSY =
            "while read -ra at </proc/self/stat && ((10 * (at[13] + at[14]) < %d)); do :; done"
                    .formatted(BUSY_MILLIS);

    /// A script that runs [#BUSY] in a child, prints a line, and ends when it has read one.
    private static final String WORK = "(" + BUSY + "); echo; read -r";

    @Test
    void aChildCountsOnceThoughItsTimePassesToItsParent() throws Exception {
        Process root = new ProcessBuilder("bash", "-c", "(" + WORK + "); echo; read -r").start();
        assertCountedOnceBeforeAndAfterTheWorkEnds(root, root, Optional.empty());
    }

    @Test
    void aDaemonCountsByItsWorkingDirectory(@TempDir Path folder) throws Exception {
        Process root = new ProcessBuilder("cat").start();
        Process daemon = new ProcessBuilder("bash", "-c", WORK).directory(folder.toFile()).start();
        assertCountedOnceBeforeAndAfterTheWorkEnds(root, daemon, Optional.of(folder.toRealPath()));
    }

    private static void assertCountedOnceBeforeAndAfterTheWorkEnds(
            Process root, Process working, Optional<Path> daemonFolder) throws IOException {
        CpuMeter meter = new CpuMeter(root.toHandle(), daemonFolder);
        try (BufferedReader output = working.inputReader(UTF_8)) {
            output.readLine();
            assertThat(meter.sample().toMillis()).isBetween(BUSY_MILLIS - 20, 2 * BUSY_MILLIS - 50);
            working.getOutputStream().write('\n');
            working.getOutputStream().flush();
            output.readLine();
            assertThat(meter.sample().toMillis()).isBetween(BUSY_MILLIS - 20, 2 * BUSY_MILLIS - 50);
        } finally {
            root.destroyForcibly();
            working.destroyForcibly();
        }
    }
}
