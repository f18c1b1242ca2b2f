package io.quorate.raftstore.raft.progress;

import io.quorate.common.check.Check;
import io.quorate.raftstore.raft.progress.Flow.Pipeline;
import io.quorate.raftstore.raft.progress.Flow.Probe;
import io.quorate.raftstore.raft.progress.Flow.SnapshotTransfer;

/// The leader's view of one member. The leader reports events and asks for its [Allowance]; the events select the
/// [Flow]:
///
/// ```
/// probe      acknowledged                   pipeline
/// probe      rejected                       probe, further back
/// pipeline   rejected                       probe at the match index
/// any        snapshot sent                  transfer
/// transfer   acknowledged within the log    pipeline
/// transfer   finished                       probe at the snapshot, or at the match index if it failed
/// ```
///
/// The match index never falls. The next index is derived from it and the flow, and so is always above it.
public final class Progress {
    private final int windowAppends;
    private final long windowBytes;
    private Flow flow;
    private long match;

    /// The commit index in the last message that may have reached the member.
    private long announcedCommit;

    /// Whether the member replied in this period between quorum checks, and in the previous one.
    private boolean active;

    private boolean wasActive;

    Progress(long match, long next, boolean active, int windowAppends, long windowBytes) {
        Check.that(match < next, "match stays below next");
        Check.that(windowAppends > 0 && windowBytes > 0, "the window has room for an append");
        this.match = match;
        this.flow = new Probe(next - 1, false);
        this.active = active;
        this.windowAppends = windowAppends;
        this.windowBytes = windowBytes;
    }

    /// The last index known to be durable on the member and equal to the leader's.
    public long match() {
        return match;
    }

    public long next() {
        return position() + 1;
    }

    public Allowance allowance() {
        return flow.allowance();
    }

    public boolean isPipelining() {
        return flow instanceof Pipeline;
    }

    public boolean awaitsSnapshot() {
        return flow instanceof SnapshotTransfer;
    }

    /// Whether the member has confirmed a log that ends at `lastIndex`, and nothing has put that in doubt.
    public boolean isCaughtUp(long lastIndex) {
        return isPipelining() && match == lastIndex;
    }

    public int appendsInFlight() {
        return flow instanceof Pipeline pipeline ? pipeline.size() : 0;
    }

    /// Whether announcing `commit` would let the member commit more of what it was sent.
    public boolean lacksCommit(long commit) {
        return announcedCommit < Math.min(commit, position());
    }

    /// An append that starts at [#next()] was sent.
    public void appendSent(int entries, long bytes, long commit) {
        Check.that(allowance() != Allowance.NOTHING, "an append needs an allowance");
        announcedCommit = commit;
        if (flow instanceof Pipeline pipeline) {
            pipeline.sent(position(), entries, bytes);
        } else {
            flow = new Probe(position(), entries > 0);
        }
    }

    public void heartbeatSent(long commit) {
        announcedCommit = commit;
    }

    public void snapshotSent(long index) {
        flow = new SnapshotTransfer(index);
        announcedCommit = index;
    }

    /// The member's log equals the leader's up to `index`.
    ///
    /// @param firstIndex the first entry that the leader can still send
    /// @return false for a stale or duplicate reply, which changes nothing
    public boolean acknowledged(long index, long firstIndex) {
        boolean probing = flow instanceof Probe;
        if (index < (probing ? match : match + 1)) {
            return false;
        }
        match = index;
        if (flow instanceof Pipeline pipeline) {
            pipeline.replied(match);
        } else if (probing || firstIndex <= match + 1) {
            flow = new Pipeline(windowAppends, windowBytes);
        }
        return true;
    }

    /// The member lacks the leader's entry `previous`; the logs agree at most up to `bound`.
    ///
    /// @return false for a stale or duplicate reply, which changes nothing
    public boolean rejected(long previous, long bound) {
        switch (flow) {
            case Probe probe when probe.position() == previous ->
                    probeAt(Math.min(previous - 1, bound), false);
            case Pipeline _ when previous > match -> probeAt(match, false);
            case Probe _, Pipeline _, SnapshotTransfer _ -> {
                return false;
            }
        }
        return true;
    }

    /// Serves as the retransmission timer: the member is up, so an awaited reply may have been lost.
    public void heartbeatAnswered() {
        switch (flow) {
            case Probe probe -> flow = new Probe(probe.position(), false);
            case Pipeline pipeline -> pipeline.replied(match);
            case SnapshotTransfer _ -> {}
        }
    }

    /// The transport is done with the snapshot. Sending resumes with the member's next reply.
    public void snapshotFinished(boolean arrived) {
        if (flow instanceof SnapshotTransfer transfer) {
            probeAt(arrived ? transfer.position() : match, true);
        }
    }

    public void markActive() {
        active = true;
    }

    public boolean isActive() {
        return active;
    }

    /// Starts the next period between quorum checks.
    public void beginPeriod(boolean startsActive) {
        wasActive = active;
        active = startsActive;
    }

    public boolean wasActiveLately() {
        return active || wasActive;
    }

    private long position() {
        return Math.max(match, flow.position());
    }

    private void probeAt(long guess, boolean awaitsReply) {
        flow = new Probe(Math.max(match, guess), awaitsReply);
        announcedCommit = Math.min(announcedCommit, position());
    }
}
