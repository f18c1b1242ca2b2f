package io.quorate.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.Assumptions;

/// A program or data set that tests need beside the JDK. The script `tests/provide` finds or installs each, and says what its
/// path names.
public enum Prerequisite {
    POSTGRES15,
    POSTGRES16,
    POSTGRES17,
    POSTGRES18,
    PYTHON,
    DJANGO,
    RUBY,
    HAPROXY,
    PGBOUNCER,
    PGTAP,
    PG_ACTIVITY,
    PG_CRON,
    PG_PARTMAN,
    CHECK_POSTGRES,
    POSTGRES_EXPORTER,
    NODE,
    S3PROXY,
    SEAWEEDFS,
    PROMETHEUS,
    PROMTOOL,
    SYSTEMD,
    TEXTS,
    CHROMIUM,
    CC,
    SPIN,
    SHELLCHECK,
    RUFF,
    BIOME,
    ACTIONLINT,
    MOUNT,
    COMPOSE;

    private static final int WAIVED_STATUS = 3;

    public static Prerequisite postgres(int major) {
        return valueOf("POSTGRES" + major);
    }

    /// Returns the path, after installing what is missing. If that is impossible the test fails with the remedy. It is
    /// skipped only if the user has waived this prerequisite.
    public Path require() {
        try {
            Process process =
                    new ProcessBuilder(script().toString(), name().toLowerCase(Locale.ROOT))
                            .redirectErrorStream(true)
                            .start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
            return switch (process.onExit().join().exitValue()) {
                case 0 -> Path.of(output.lines().toList().getLast());
                case WAIVED_STATUS -> Assumptions.abort(output);
                default -> throw new AssertionError(output);
            };
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path script() {
        for (Path at = Path.of("").toAbsolutePath(); at != null; at = at.getParent()) {
            if (Files.exists(at.resolve("tests/provide"))) {
                return at.resolve("tests/provide");
            }
        }
        throw new IllegalStateException("tests must run inside the checkout");
    }
}
