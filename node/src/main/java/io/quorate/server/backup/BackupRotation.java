package io.quorate.server.backup;

import io.quorate.common.codec.Fixed;
import io.quorate.common.error.QuorateException;
import io.quorate.server.backup.format.StoredBackup;
import io.quorate.tso.api.Timestamp;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// One turn of a schedule: an incremental backup where that is possible, and a full one where that is due or necessary.
public final class BackupRotation {

    private final JobContext context;
    private final BackupLocation location;
    private final BackupDirectory directory;
    private final LongSupplier random;

    /// A finished backup.
    public record Taken(@Fixed long id, Timestamp at, String folder) {}

    /// @param random gives the ids of backups
    public BackupRotation(JobContext context, BackupLocation location, LongSupplier random) {
        this.context = context;
        this.location = location;
        this.random = random;
        directory = new BackupDirectory(location);
    }

    /// An incremental backup also precedes a full one that is due: a full one covers only its own timestamp.
    ///
    /// @param every the time between turns
    /// @param fullEvery a full backup is due in each such period, counted from 1970
    /// @param taken is told of each backup as soon as it is finished
    public void turn(Duration every, Duration fullEvery, Consumer<Taken> taken) throws IOException {
        boolean hasIncrementals = every.compareTo(fullEvery) < 0;
        Duration keepHistory = hasIncrementals ? every.multipliedBy(2) : Duration.ZERO;
        requireOwnLocation();
        StoredBackup resumed =
                new BackupJob(context, location, random.getAsLong()).resume(_ -> true, keepHistory);
        if (resumed != null) {
            taken.accept(taken(resumed));
            if (resumed.manifest().isFull()) {
                return;
            }
        }
        if (hasIncrementals && directory.newest() != null) {
            try {
                Timestamp full = directory.newestChain().backups().getFirst().manifest().at();
                Taken incremental = take(true, keepHistory);
                taken.accept(incremental);
                long period = fullEvery.toMillis();
                if (incremental.at().millis() / period == full.millis() / period) {
                    return;
                }
            } catch (QuorateException failure) {
                if (!BackupJob.FINAL.contains(failure.code())) {
                    throw failure;
                }
                context.output()
                        .accept("warning: taking a full backup, since " + failure.message());
            }
        }
        taken.accept(take(false, keepHistory));
    }

    /// Each backup checks this too, but its refusal would first be answered with a full backup.
    private void requireOwnLocation() throws IOException {
        // Creates a missing directory.
        location.storage().lock().close();
        try (ClusterLink link = ClusterLink.open(context)) {
            LocationContents contents = LocationContents.read(location);
            contents.requireWritable(contents.originAt(link.control()), false);
        }
    }

    private Taken take(boolean isIncremental, Duration keepHistory) throws IOException {
        return taken(
                new BackupJob(context, location, random.getAsLong())
                        .take(isIncremental, keepHistory));
    }

    private static Taken taken(StoredBackup backup) {
        return new Taken(
                backup.manifest().id(), backup.manifest().at(), backup.files().folder().name());
    }
}
