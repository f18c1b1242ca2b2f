package io.quorate.raftstore.driver;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.check.InvariantBroken;
import io.quorate.common.env.NodeId;
import io.quorate.common.env.Promise;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.raft.ProposeOutcome;
import io.quorate.raftstore.raft.Raft;
import io.quorate.raftstore.raft.message.Entry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What clients of this node propose to one group: gathered while the loop takes what arrived, handed
/// to the core together, and remembered until it is applied. Owned by the loop.
final class Proposer {
    /// Proposals that arrive together are handed to the core together, about this much at a time: a
    /// part may then be taken when not all can be.
    private static final long PROPOSE_BYTES_MAX = 256 << 10;

    private final Raft raft;
    private final StoreMetrics metrics;
    private final PendingProposals pending = new PendingProposals();
    private final List<LoopEvent.Proposed> arrived = new ArrayList<>();

    Proposer(Raft raft, StoreMetrics metrics) {
        this.raft = raft;
        this.metrics = metrics;
    }

    void add(LoopEvent.Proposed proposal) {
        arrived.add(proposal);
    }

    /// Answers what arrived without looking at it.
    void refuse(ProposeResult why) {
        arrived.forEach(each -> each.promise().complete(why));
        arrived.clear();
    }

    /// Hands on what arrived, as far as it was meant for the term led now.
    ///
    /// @param leadingTerm 0 if this replica does not lead
    void handOn(long leadingTerm, @Nullable NodeId leader) {
        if (arrived.isEmpty()) {
            return;
        }
        List<LoopEvent.Proposed> together = new ArrayList<>(arrived.size());
        long bytes = 0;
        for (LoopEvent.Proposed proposal : arrived) {
            if (leadingTerm == 0 || proposal.expectedTerm() != leadingTerm) {
                proposal.promise().complete(new ProposeResult.NotLeader(leader));
                continue;
            }
            together.add(proposal);
            bytes += proposal.data().length();
            if (bytes >= PROPOSE_BYTES_MAX) {
                propose(together, leader);
                together.clear();
                bytes = 0;
            }
        }
        if (!together.isEmpty()) {
            propose(together, leader);
        }
        arrived.clear();
    }

    /// What the core said of a proposal that is one entry.
    void answer(ProposeOutcome outcome, Promise<ProposeResult> promise, @Nullable NodeId leader) {
        switch (outcome) {
            case ProposeOutcome.Appended(long term, long index) ->
                    pending.add(index, term, promise);
            case ProposeOutcome.Refused(ProposeOutcome.Reason reason) ->
                    promise.complete(refusal(reason, leader));
            case ProposeOutcome.Forwarded _ -> throw forwarded();
        }
    }

    /// Who waits for a committed entry; null if nobody here does.
    @Nullable Promise<ProposeResult> take(Entry committed, @Nullable NodeId leader) {
        return pending.take(committed, leader);
    }

    /// Leadership is lost.
    void abandon() {
        pending.abandon();
    }

    /// The replica ends.
    void close() {
        refuse(new ProposeResult.NotLeader(null));
        pending.abandon();
    }

    private void propose(List<LoopEvent.Proposed> together, @Nullable NodeId leader) {
        List<ByteSlice> payloads = new ArrayList<>(together.size());
        for (LoopEvent.Proposed proposal : together) {
            payloads.add(proposal.data());
        }
        metrics.proposals().add(together.size());
        switch (raft.propose(payloads)) {
            case ProposeOutcome.Appended(long term, long firstIndex) -> {
                long index = firstIndex;
                for (LoopEvent.Proposed proposal : together) {
                    pending.add(index, term, proposal.promise());
                    proposal.onAppended().run();
                    index++;
                }
            }
            case ProposeOutcome.Refused(ProposeOutcome.Reason reason) -> {
                ProposeResult refusal = refusal(reason, leader);
                together.forEach(each -> each.promise().complete(refusal));
            }
            case ProposeOutcome.Forwarded _ -> throw forwarded();
        }
    }

    private static InvariantBroken forwarded() {
        return Check.unreachable("this store does not let followers pass proposals on");
    }

    private static ProposeResult refusal(ProposeOutcome.Reason reason, @Nullable NodeId leader) {
        return switch (reason) {
            case TOO_MUCH_UNCOMMITTED, TRANSFERRING, CONF_CHANGE_REFUSED ->
                    new ProposeResult.Busy();
            case NO_LEADER, NOT_A_MEMBER -> new ProposeResult.NotLeader(leader);
        };
    }
}
