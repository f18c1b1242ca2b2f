package io.quorate.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.server.cli.QuorateCommand;
import io.quorate.testing.LongTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Tier;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// `quorate demo bank` by its exit status.
@Scaled
final class BankDemoTest {
    private static final int BOOKS_BALANCE = 0;
    private static final int BOOKS_DO_NOT_BALANCE = 1;

    private final StringWriter output = new StringWriter();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory = Path.of("");

    /// [TarballIT] has the short form.
    @Test
    @LongTier
    void booksBalance() {
        assertThat(bank("--seconds", "60")).as("%s", output).isEqualTo(BOOKS_BALANCE);
    }

    @Test
    void booksBalanceWhileNodesAreKilled() {
        int status = bank("--seconds", Tier.isLong() ? "300" : "10", "--kill-every", "3");
        assertThat(status).as("%s", output).isEqualTo(BOOKS_BALANCE);
    }

    @Test
    void booksBalanceWithAHotAccount() {
        int status =
                Tier.isLong()
                        ? bank("--hot-account", "--seconds", "120", "--kill-every", "3")
                        : bank("--hot-account", "--seconds", "10");
        assertThat(status).as("%s", output).isEqualTo(BOOKS_BALANCE);
    }

    @Test
    @LongTier
    void booksBalanceAtSerializableUnderPausesAndPartitions() {
        int status =
                bank(
                        "--seconds",
                        "120",
                        "--isolation",
                        "serializable",
                        "--pause-every",
                        "4",
                        "--partition-every",
                        "5");
        assertThat(status).as("%s", output).isEqualTo(BOOKS_BALANCE);
        assertThat(output.toString()).contains(" pauses", " partitions");
    }

    @ParameterizedTest
    @CsvSource({
        "slow-disk, slow disks",
        "stall-disk, stalled disks",
        "slow-node, slow nodes",
        "slow-link, slow links",
        "one-way-partition, one-way partitions",
        "partial-partition, partial partitions"
    })
    @LongTier
    void booksBalanceUnderAGrayFailure(String option, String counted) {
        int status = bank("--seconds=30", "--workers=3", "--" + option + "-every=5");
        assertThat(status).as("%s", output).isEqualTo(BOOKS_BALANCE);
        assertThat(output.toString()).contains(counted);
    }

    static List<String> brokenRules() {
        return Tier.isLong()
                ? List.of("read-latest", "no-lock-check", "lost-secondary")
                : List.of("read-latest");
    }

    @ParameterizedTest
    @MethodSource("brokenRules")
    void brokenRuleIsNoticed(String fault) {
        // The first wrong total ends the run.
        assertThat(bank("--seconds", "90", "--break", fault))
                .as("%s", output)
                .isEqualTo(BOOKS_DO_NOT_BALANCE);
        assertThat(output.toString()).contains("THE BOOKS DO NOT BALANCE.");
    }

    @Test
    void killingAStrangersNodesIsRefused() {
        int status = bank("--url", "jdbc:postgresql://127.0.0.1:1/quorate", "--kill-every", "5");
        assertThat(status).isNotEqualTo(BOOKS_BALANCE);
        assertThat(output.toString()).doesNotContain("The bank opens");
    }

    private int bank(String... options) {
        String[] arguments = new String[options.length + 4];
        arguments[0] = "demo";
        arguments[1] = "bank";
        arguments[2] = "--data";
        arguments[3] = directory.toString();
        System.arraycopy(options, 0, arguments, 4, options.length);
        return QuorateCommand.run(new PrintWriter(output), arguments);
    }
}
