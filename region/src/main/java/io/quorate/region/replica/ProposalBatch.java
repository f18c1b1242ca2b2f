package io.quorate.region.replica;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Promise;
import io.quorate.raftstore.RaftStore;
import io.quorate.raftstore.api.ProposeResult;
import io.quorate.raftstore.api.RaftGroup;
import io.quorate.raftstore.internal.Proposal;
import java.util.ArrayList;
import java.util.List;

/// Log entries that are proposed together. Other commands may wait for their keys, so the owner must not wait for
/// anything before it submits them, and must submit them whatever happens. For one thread.
public final class ProposalBatch {
    private final RaftStore store;
    private final List<Proposal> proposals = new ArrayList<>(1);

    public ProposalBatch(RaftStore store) {
        this.store = store;
    }

    Promise<ProposeResult> add(RaftGroup group, long term, ByteSlice entry) {
        Proposal proposal = new Proposal(group, term, entry, new Promise<>());
        proposals.add(proposal);
        return proposal.result();
    }

    public void submit() {
        if (!proposals.isEmpty()) {
            store.propose(proposals);
        }
    }
}
