package io.quorate.sql.backfill;

import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Network.CallResult;
import io.quorate.common.env.Network.Service;
import io.quorate.common.env.NodeId;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.exec.spill.SortedRun;
import io.quorate.sql.internal.job.JobResources;
import io.quorate.sql.internal.job.Jobs;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks a node for blocks of one of its runs, as [SortedRun#read] gives them.
record RunFetch(long job, long run, KeyRange range, int bytesMax) {
    static final Service<RunFetch, Reply> SERVICE =
            new Service<>(
                    "build-run",
                    Codecs.versioned(1, RunFetch.class),
                    Codecs.versioned(1, Reply.class));

    private static final Logger log = LoggerFactory.getLogger(RunFetch.class);
    private static final long CALL_NANOS = 5_000_000_000L;
    private static final int ATTEMPTS = 2;

    /// @param batch null if the run is lost
    record Reply(SortedRun.@Nullable Batch batch) {}

    Reply send(BuildNode from, NodeId to) {
        if (to.equals(from.env().node())) {
            return answer(from.jobs());
        }
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            if (from.env().network().call(to, SERVICE, this, CALL_NANOS)
                    instanceof CallResult.Answered<Reply>(Reply reply)) {
                return reply;
            }
            Cancellation.check();
        }
        return new Reply(null);
    }

    Reply answer(Jobs jobs) {
        JobResources resources = jobs.resourcesOf(job);
        RunStore store = resources == null ? null : resources.find(RunStore.class);
        SortedRun found = store == null ? null : store.find(run);
        try {
            return new Reply(found == null ? null : found.read(range, bytesMax));
        } catch (QuorateException unreadable) {
            Cancellation.check();
            log.warn("sorted run is lost job={} reason=\"{}\"", job, unreadable.message());
            return new Reply(null);
        }
    }
}
