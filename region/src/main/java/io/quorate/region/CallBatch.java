package io.quorate.region;

import io.quorate.common.env.Env;
import io.quorate.common.env.Parallel;
import io.quorate.common.env.Trace;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.Deadline;
import io.quorate.region.api.RegionCall;
import io.quorate.region.api.RegionError;
import io.quorate.region.api.RegionReply;
import io.quorate.region.replica.ProposalBatch;
import io.quorate.region.replica.ReplicaContext;
import io.quorate.region.replica.WholeCommit;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs calls to several regions of one store. Each region answers for itself, as it would to a call of its own.
///
/// The calling thread *stages* each command that need not wait: it takes the latches and evaluates it. Their entries are
/// proposed together, and so share one log write. Only then do the other calls run, in parallel. No thread waits while it holds
/// the latches of an entry that is not proposed, so batches cannot deadlock, and a region that waits delays no other's entry.
record CallBatch(RegionStore store, ReplicaContext context) {
    private static final int THREADS_MAX = 16;

    List<RegionReply> run(List<RegionCall> asked, long timeoutNanos) {
        Env env = context.env();
        List<Part> parts = new ArrayList<>(asked.size());
        WholeCommit whole = store.wholeCommitOf(asked);
        for (RegionCall call : asked) {
            parts.add(new Part(call, whole == null ? null : whole.part(parts.size())));
        }
        Deadline deadline = Deadline.in(env, timeoutNanos);
        List<Supplier<RegionReply>> slow = new ArrayList<>(0);
        ProposalBatch proposals = new ProposalBatch(context.groups());
        try {
            for (Part part : parts) {
                if (!part.stage(proposals, deadline)) {
                    slow.add(() -> part.execute(deadline));
                }
            }
        } finally {
            proposals.submit();
        }
        // The regions wait for their Raft rounds at the same time.
        List<Trace> forks = parts.stream().map(_ -> Trace.current().fork()).toList();
        List<RegionReply> slowReplies = Parallel.all(env, "region-call", THREADS_MAX, slow);
        List<RegionReply> replies = new ArrayList<>(parts.size());
        int nextSlow = 0;
        for (int i = 0; i < parts.size(); i++) {
            Supplier<RegionReply> staged = parts.get(i).staged;
            replies.add(staged == null ? slowReplies.get(nextSlow++) : forks.get(i).call(staged));
        }
        forks.forEach(Trace::join);
        return whole == null ? replies : whole.conclude(replies, deadline);
    }

    /// One call. If it fails with an error, the router repeats it alone, and so reports the error for that region only.
    private final class Part {
        private final WholeCommit.@Nullable Part ofWhole;
        private RegionCall call;

        /// Waits for the reply; null if the call is not staged.
        private @Nullable Supplier<RegionReply> staged;

        /// Draws the call's timestamp, while no latch is held.
        Part(RegionCall asked, WholeCommit.@Nullable Part ofWhole) {
            this.ofWhole = ofWhole;
            call = asked;
            try {
                if (asked.drawsTimestamp()) {
                    call = asked.withDrawn(context.oracle().next());
                }
            } catch (QuorateException unreachable) {
                refuse(unreachable);
            }
        }

        boolean stage(ProposalBatch proposals, Deadline deadline) {
            try {
                if (staged == null) {
                    staged = store.stage(call, ofWhole, proposals, deadline);
                }
            } catch (QuorateException unproposed) {
                refuse(unproposed);
            }
            return staged != null;
        }

        RegionReply execute(Deadline deadline) {
            try {
                return store.executePart(call, ofWhole, deadline.leftNanos());
            } catch (QuorateException error) {
                return new RegionError.Undetermined();
            }
        }

        private void refuse(QuorateException error) {
            staged = () -> new RegionError.ServerBusy(error.message());
        }
    }
}
