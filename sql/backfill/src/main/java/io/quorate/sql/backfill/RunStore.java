package io.quorate.sql.backfill;

import io.quorate.sql.exec.spill.FileQuota;
import io.quorate.sql.exec.spill.SortedRun;
import io.quorate.sql.internal.job.JobResources;
import io.quorate.tso.api.Timestamp;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/// The sorted runs of one build on one node. For any thread.
final class RunStore implements JobResources.Resource {
    private final FileQuota quota;
    private final Map<Long, Stored> runs = new ConcurrentSkipListMap<>();

    private record Stored(Timestamp round, SortedRun run) {}

    RunStore(long fileBytesMax) {
        quota = new FileQuota(fileBytesMax);
    }

    FileQuota quota() {
        return quota;
    }

    void put(long id, Timestamp round, SortedRun run) {
        runs.put(id, new Stored(round, run));
    }

    @Nullable SortedRun find(long id) {
        Stored stored = runs.get(id);
        return stored == null ? null : stored.run();
    }

    void dropBefore(Timestamp round) {
        runs.forEach((id, stored) -> {
            if (stored.round().isBefore(round) && runs.remove(id, stored)) {
                stored.run().close();
            }
        });
    }

    @Override
    public void close() {
        dropBefore(Timestamp.MAX);
    }
}
