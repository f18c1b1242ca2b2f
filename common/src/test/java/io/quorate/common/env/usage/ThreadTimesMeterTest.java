package io.quorate.common.env.usage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ThreadTimesMeterTest {
    @Test
    void theTimesOfThreadsAddUpAndOutlastThem(@TempDir Path threads) throws IOException {
        ThreadTimesMeter meter = new ThreadTimesMeter(threads);
        Path first = Files.createDirectory(threads.resolve("1")).resolve("schedstat");
        Path second = Files.createDirectory(threads.resolve("2")).resolve("schedstat");
        Files.writeString(first, "10 200 3\n");
        Files.writeString(second, "1 2 1\n");
        assertThat(meter.read()).isEqualTo(new ThreadTimes(11, 202));

        Files.delete(first);
        Files.writeString(second, "5 50 2\n");
        assertThat(meter.read()).isEqualTo(new ThreadTimes(15, 250));
        assertThat(new ThreadTimesMeter(threads.resolve("absent")).read())
                .isEqualTo(ThreadTimes.UNKNOWN);
    }
}
