package io.quorate.region.replica;

import io.quorate.raftstore.internal.Proposal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/// The log entries of one call, which are proposed together. Their commands hold latches, so the owner must not wait for
/// anything before it submits them, and must submit them whatever happens. For one thread.
public final class ProposalBatch {
    private final DeferredProposals deferred;
    private final List<Proposal> proposals = new ArrayList<>(1);

    /// For each entry that only cleans up: whether somebody waits for it.
    private final List<BooleanSupplier> cleanUps = new ArrayList<>(0);

    public ProposalBatch(DeferredProposals deferred) {
        this.deferred = deferred;
    }

    void add(Proposal proposal) {
        proposals.add(proposal);
    }

    void addCleanUp(Proposal proposal, BooleanSupplier isAwaited) {
        proposals.add(proposal);
        cleanUps.add(isAwaited);
    }

    /// Proposes the entries. If all only clean up, they are [deferred][DeferredProposals], and this may wait for them.
    public void submit() {
        if (proposals.isEmpty() || cleanUps.size() < proposals.size()) {
            submitNow();
        } else {
            deferred.defer(
                    proposals, () -> cleanUps.stream().anyMatch(BooleanSupplier::getAsBoolean));
        }
    }

    /// Proposes the entries without waiting.
    public void submitNow() {
        if (!proposals.isEmpty()) {
            deferred.propose(proposals);
        }
    }
}
