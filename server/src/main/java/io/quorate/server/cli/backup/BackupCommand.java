package io.quorate.server.cli.backup;

import io.quorate.server.backup.BackupJob;
import io.quorate.server.backup.BackupLocation;
import io.quorate.server.backup.JobContext;
import io.quorate.server.backup.Retention;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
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
        description = "Backs up a running cluster to a directory on this machine or to S3.",
        mixinStandardHelpOptions = true)
public final class BackupCommand implements Callable<Integer> {
    @Spec private @Nullable CommandSpec spec;

    @Mixin private BackupOptions options = new BackupOptions();

    @Mixin private LocationOptions access = new LocationOptions();

    @Parameters(
            paramLabel = "LOCATION",
            description = "a directory or s3://BUCKET/PREFIX; gets one folder for each backup")
    private String target = "";

    @Option(
            names = "--incremental",
            description = "store only the changes since the location's newest backup")
    private boolean incremental;

    @Option(
            names = "--keep-history",
            paramLabel = "DURATION",
            description =
                    "how long the cluster keeps old row versions for the next incremental backup: 0, 90m, 25h, 2d (default: ${DEFAULT-VALUE})",
            defaultValue = "2h")
    private String keepHistory = "";

    @Option(
            names = "--retain",
            paramLabel = "DURATION",
            description =
                    "afterwards, delete the backups that no restore to a time within this period needs: 12h, 30d")
    private @Nullable String retain;

    @Override
    public Integer call() throws IOException {
        JobContext context = options.context(Objects.requireNonNull(spec).commandLine().getOut());
        Duration history = Durations.zeroOrMore("--keep-history", keepHistory);
        Duration retained = retain == null ? null : Durations.positive("--retain", retain);
        try (BackupLocation location = access.open(target)) {
            new BackupJob(context, location, context.random().nextLong()).run(incremental, history);
            if (retained != null) {
                Retention.apply(context, location, retained);
            }
        }
        return 0;
    }
}
