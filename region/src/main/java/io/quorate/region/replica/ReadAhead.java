package io.quorate.region.replica;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.raftstore.api.ReadResult;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionRequest;
import io.quorate.region.api.RowPrograms;
import io.quorate.region.cache.ReplicaCache;
import io.quorate.region.mvcc.ProgramFeed;
import io.quorate.region.mvcc.ReadView;
import io.quorate.region.skip.SkippingSnapshot;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Warms the [column cache][ReplicaCache] by running programs while the region has no leader.
///
/// A gateway that cannot reach the leader asks the other replicas until one of them leads. That takes longer than reading
/// the rows, which the new leader may never have read. The lost leader's heir will lead, so it alone reads. No request is
/// answered from here: only a leader knows that everything was applied, and what is applied until then invalidates the cache.
final class ReadAhead {
    /// A leader that is there says so within this time.
    private static final long LEADER_NANOS = 100_000_000L;

    private static final int PAGE_KEYS = 4_096;

    private final ReplicaContext context;
    private final RaftGroup group;
    private final RegionMachine machine;
    private final AtomicBoolean isRunning = new AtomicBoolean();

    /// The last request that was run to its end. A gateway that waits for a leader repeats it.
    private volatile RegionRequest.@Nullable RunProgram done;

    ReadAhead(ReplicaContext context, RaftGroup group, RegionMachine machine) {
        this.context = context;
        this.group = group;
        this.machine = machine;
    }

    /// A program was to run here though this replica does not lead. Returns at once; one runs at a time.
    void missed(RegionRequest.RunProgram request, ReadView view) {
        NodeId heir = group.status().heir();
        boolean isHeir = heir == null || heir.equals(context.env().node());
        if (isHeir && !request.equals(done) && isRunning.compareAndSet(false, true)) {
            context.env().tasks().start("read-ahead", () -> runAlone(request, view));
        }
    }

    private void runAlone(RegionRequest.RunProgram request, ReadView view) {
        try {
            Promise<ReadResult> leader = group.readIndexAnywhere();
            if (leader.await(context.env(), LEADER_NANOS) == null) {
                Cancellation elected = new Cancellation();
                leader.whenDone(_ -> elected.cancel("the region has a leader"));
                elected.run(context.env(), () -> run(request, view));
            }
        } catch (QuorateException error) {
            if (error.code() != ErrorCode.QUERY_CANCELED) {
                throw error;
            }
        } finally {
            isRunning.set(false);
        }
    }

    /// Until the end of the region, or until somebody leads it.
    private void run(RegionRequest.RunProgram request, ReadView view) {
        KeyRange rest = request.range();
        while (!rest.isEmpty() && !Cancellation.isWanted()) {
            WorkingTime time = new WorkingTime(context.env());
            RowPrograms.Run run = context.programs().start(request.program());
            try (ReplicaCache.Fill fill = machine.cache().beginFill();
                    EngineSnapshot snapshot = context.engine().snapshot()) {
                KeyRange here = rest.intersect(machine.descriptor().range());
                ByteSlice resumeAt =
                        here.isEmpty()
                                ? null
                                : ProgramFeed.run(
                                                SkippingSnapshot.plain(snapshot),
                                                here,
                                                PAGE_KEYS,
                                                view,
                                                run,
                                                time,
                                                fill)
                                        .resumeAt();
                if (resumeAt == null) {
                    done = request;
                    return;
                }
                rest = new KeyRange(resumeAt, rest.end());
            }
        }
    }
}
