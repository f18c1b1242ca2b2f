package io.quorate.server.cli;

import io.quorate.server.backup.BackupJob;
import io.quorate.server.backup.JobContext;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `quorate backup`.
@Command(
        name = "backup",
        description = "Backs up a running cluster to a directory on this machine.",
        mixinStandardHelpOptions = true)
final class BackupCommand implements Callable<Integer> {
    private static final Pattern DURATION = Pattern.compile("(\\d{1,5})(m|h|d)");

    @Spec private @Nullable CommandSpec spec;

    @Mixin private BackupOptions options = new BackupOptions();

    @Parameters(paramLabel = "DIRECTORY", description = "gets one folder for each backup")
    private Path directory = Path.of("");

    @Option(
            names = "--incremental",
            description = "store only the changes since the directory's newest backup")
    private boolean incremental;

    @Option(
            names = "--keep-history",
            paramLabel = "DURATION",
            description =
                    "how long the cluster keeps old row versions for the next incremental backup: 0, 90m, 25h, 2d (default: ${DEFAULT-VALUE})",
            defaultValue = "2h")
    private String keepHistory = "";

    @Override
    public Integer call() throws IOException {
        JobContext context = options.context(Objects.requireNonNull(spec).commandLine().getOut());
        new BackupJob(context, directory, new SecureRandom().nextLong())
                .run(incremental, duration(keepHistory));
        return 0;
    }

    private static Duration duration(String text) {
        if (text.equals("0")) {
            return Duration.ZERO;
        }
        Matcher parts = DURATION.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "--keep-history is 0 or a duration like 90m, 25h or 2d, not " + text);
        }
        long count = Long.parseLong(parts.group(1));
        return switch (parts.group(2)) {
            case "m" -> Duration.ofMinutes(count);
            case "h" -> Duration.ofHours(count);
            default -> Duration.ofDays(count);
        };
    }
}
