package io.quorate.server.cli.backup;

import io.quorate.server.backup.BackupLocation;
import io.quorate.server.backup.RestoreJob;
import io.quorate.sql.internal.PartialRestore;
import io.quorate.tso.api.Timestamp;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `quorate restore`.
@Command(
        name = "restore",
        description =
                "Restores a backup into an empty cluster of any size, or a database, schemas or tables into a live one.",
        mixinStandardHelpOptions = true)
public final class RestoreCommand implements Callable<Integer> {
    @Spec private @Nullable CommandSpec spec;

    @Mixin private BackupOptions options = new BackupOptions();

    @Mixin private LocationOptions access = new LocationOptions();

    @Parameters(paramLabel = "LOCATION", description = "as it was given to `quorate backup`")
    private String source = "";

    @Option(
            names = "--time",
            paramLabel = "TIME",
            description =
                    "any time that the backups cover, with its zone: 2026-01-31T12:00:00Z or '2026-01-31 13:00:00.5+01'; or a value of txid_current() (default: the newest finished backup)")
    private @Nullable String time;

    @Mixin private PartOptions part = new PartOptions();

    @Option(
            names = "--check",
            description =
                    "only verify the files and show the times that they cover; needs no cluster")
    private boolean check;

    @Option(
            names = "--lift-placement-rules",
            description =
                    "remove the placement rules that this cluster has too few nodes for, instead of failing; their rows may then be stored in any zone")
    private boolean liftsRules;

    @Override
    public Integer call() throws IOException {
        try (BackupLocation location = access.open(source)) {
            return restore(location);
        }
    }

    private int restore(BackupLocation location) throws IOException {
        RestoreJob job =
                new RestoreJob(
                        options.context(Objects.requireNonNull(spec).commandLine().getOut()),
                        location,
                        liftsRules);
        Timestamp at = time == null ? null : timestamp(job, time);
        PartialRestore.Selection selection = part.selection();
        if (check && selection != null) {
            throw new IllegalArgumentException(
                    "--check verifies whole backups, and takes no --database");
        }
        if (check) {
            job.check(at);
        } else if (selection != null) {
            job.runPart(at, selection, part.parts(), new SecureRandom().nextLong());
        } else {
            job.run(at);
        }
        return 0;
    }

    /// Odd timestamps belong to commits, so a number is rounded down to an even one.
    private static Timestamp timestamp(RestoreJob job, String text) throws IOException {
        return text.matches("[0-9]{15,18}")
                ? new Timestamp(Long.parseLong(text) & ~1L)
                : job.timestampOf(instant(text));
    }

    /// ISO 8601, or PostgreSQL's output of a `timestamptz`.
    private static Instant instant(String text) {
        try {
            return OffsetDateTime.parse(text.replaceFirst("^(\\d{4}-\\d\\d-\\d\\d) ", "$1T"))
                    .toInstant();
        } catch (DateTimeParseException malformed) {
            throw new IllegalArgumentException(
                    "--time is a time with its zone, like 2026-01-31T12:00:00Z, not " + text,
                    malformed);
        }
    }
}
