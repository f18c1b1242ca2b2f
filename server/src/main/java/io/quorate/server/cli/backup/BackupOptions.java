package io.quorate.server.cli.backup;

import io.quorate.server.backup.JdbcGateways;
import io.quorate.server.backup.JobContext;
import io.quorate.server.cli.admin.ClusterOptions;
import java.io.PrintWriter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// What `quorate backup` and `quorate restore` share.
final class BackupOptions {
    private static final int PARALLEL_MAX = 64;

    @Mixin private ClusterOptions cluster = new ClusterOptions();

    @Option(
            names = "--parallel",
            paramLabel = "N",
            description = "regions to work on at once (default: ${DEFAULT-VALUE})",
            defaultValue = "4")
    private int parallel;

    JobContext context(PrintWriter out) {
        if (parallel < 1 || parallel > PARALLEL_MAX) {
            throw new IllegalArgumentException(
                    "--parallel is between 1 and " + PARALLEL_MAX + ", not " + parallel);
        }
        return JobContext.standard(
                new JdbcGateways(cluster.urlOfEachNode()),
                parallel,
                line -> {
                    out.println(line);
                    out.flush();
                });
    }
}
