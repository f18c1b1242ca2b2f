package io.quorate.txn.lock;

import io.quorate.txn.api.WaitGraph.Blocker;
import io.quorate.txn.api.WaitGraph.Waiter;
import java.util.List;

/// What nodes tell the node that hosts the deadlock detector. Answered by a
/// [io.quorate.txn.api.WaitGraph.Verdict].
sealed interface DetectorRequest {
    record Waits(Waiter waiter, List<Blocker> blockers, long ttlMillis)
            implements DetectorRequest {}

    record WaitsNoMore(Waiter waiter) implements DetectorRequest {}
}
