package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailedStartTest {
    @Test
    void theLastNodeDoesNotWaitForAMajorityThatCannotStart(@TempDir Path directory)
            throws Exception {
        Files.createFile(directory.resolve("n2"));
        Files.createFile(directory.resolve("n3"));
        assertThatThrownBy(() ->
                        QuorateCluster.start(
                                QuorateCluster.Options.DEFAULT.withDirectory(directory)))
                .isInstanceOf(IllegalStateException.class)
                .hasStackTraceContaining(directory.toString());
    }
}
