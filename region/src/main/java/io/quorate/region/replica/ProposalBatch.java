package io.quorate.region.replica;

import io.quorate.raftstore.RaftStore;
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

    void add(Proposal proposal) {
        proposals.add(proposal);
    }

    public void submit() {
        if (!proposals.isEmpty()) {
            store.propose(proposals);
        }
    }
}
