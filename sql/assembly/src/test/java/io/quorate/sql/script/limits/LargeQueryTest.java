package io.quorate.sql.script.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.LongTier;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// [LargeQueries] in a JVM of 512 MiB.
class LargeQueryTest {
    private static final long QUOTA_BYTES = 64L << 20;
    private static final String MEBIBYTES = System.getProperty("quorate.mebibytes", "2048");

    @Test
    @LongTier
    void queriesLargerThanTheHeapStayInTheirQuota() throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx512m",
                                "-XX:+UseParallelGC",
                                "-cp",
                                System.getProperty("java.class.path"),
                                LargeQueries.class.getName(),
                                MEBIBYTES)
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        List<String> lines = process.inputReader().lines().toList();
        System.out.println(String.join("\n", lines));
        assertThat(process.waitFor()).isZero();
        String last = lines.getLast();
        assertThat(last).startsWith("memory ");
        assertThat(Long.parseLong(last.substring(7))).isLessThanOrEqualTo(QUOTA_BYTES * 11 / 10);
    }
}
