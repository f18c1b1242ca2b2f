package io.quorate.txn.lock;

import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Tag;
import io.quorate.common.env.Network.Service;
import io.quorate.txn.api.WaitGraph.Blocker;
import io.quorate.txn.api.WaitGraph.Verdict;
import io.quorate.txn.api.WaitGraph.Waiter;
import java.util.List;

/// What nodes tell the node that hosts the deadlock detector. Answered by a
/// [io.quorate.txn.api.WaitGraph.Verdict].
sealed interface DetectorRequest {
    Service<DetectorRequest, Verdict> SERVICE =
            new Service<>(
                    "deadlock",
                    Codecs.versioned(2, DetectorRequest.class),
                    Codecs.versioned(2, Verdict.class));

    @Tag(1)
    record Waits(Waiter waiter, List<Blocker> blockers, long ttlMillis)
            implements DetectorRequest {}

    @Tag(2)
    record WaitsNoMore(Waiter waiter) implements DetectorRequest {}
}
