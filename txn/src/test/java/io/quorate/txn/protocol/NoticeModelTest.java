package io.quorate.txn.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.LongTier;
import io.quorate.testing.Prerequisite;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Verifies the model in `commit-notice.pml` with Spin, over all its states.
@LongTier
class NoticeModelTest {
    private static final String MODEL = "commit-notice.pml";

    @Test
    void noOrderOfEventsBreaksAnAssertion(@TempDir Path directory)
            throws IOException, InterruptedException {
        assertThat(verify(directory, "NONE"))
                .contains("errors: 0")
                .doesNotContain("too small", "not completed");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "NOTICE_WITHOUT_ALL_ANSWERS",
                "WHOLE_COMMIT_ROLLED_BACK",
                "WRITE_WITHOUT_DECISION",
                "WRITE_OVERTAKES_CARRIER",
                "DECISION_FORGOTTEN_WHEN_PROPOSED",
                "PREDECESSOR_TAKEN_FOR_THIEF",
                "RESOLUTION_NOT_LOGGED"
            })
    void aPlantedFaultIsFound(String fault, @TempDir Path directory)
            throws IOException, InterruptedException {
        assertThat(verify(directory, fault)).contains("assertion violated", "errors: 1");
    }

    private static String verify(Path directory, String fault)
            throws IOException, InterruptedException {
        String spin = Prerequisite.SPIN.require().toString();
        String compiler = Prerequisite.CC.require().toString();
        try (InputStream model = NoticeModelTest.class.getResourceAsStream(MODEL)) {
            Files.copy(Objects.requireNonNull(model), directory.resolve(MODEL));
        }
        run(directory, spin, "-P" + compiler + " -E -x c", "-DFAULT_" + fault, "-a", MODEL);
        run(directory, compiler, "-w", "-DSAFETY", "-o", "pan", "pan.c");
        // -E: a process may wait for ever, as for a message that was lost.
        return run(directory, directory.resolve("pan").toString(), "-E", "-w18");
    }

    private static String run(Path directory, String... command)
            throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
