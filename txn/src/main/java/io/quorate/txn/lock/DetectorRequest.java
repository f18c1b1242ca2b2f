package io.quorate.txn.lock;

import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Tag;
import io.quorate.common.env.Network.Service;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.WaitGraph.Blocker;
import io.quorate.txn.api.WaitGraph.Verdict;
import java.util.List;

/// What nodes tell the node that hosts the deadlock detector. Answered by a
/// [io.quorate.txn.api.WaitGraph.Verdict].
sealed interface DetectorRequest {
    Codec<Verdict> VERDICTS =
            Codecs.tagged(Verdict.class)
                    .with(
                            2,
                            Verdict.Deadlock.class,
                            Codecs.record(Verdict.Deadlock.class)
                                    .with("cycle", Codecs.list(Contender.MEMBER)));

    Service<DetectorRequest, Verdict> SERVICE =
            new Service<>(
                    "deadlock",
                    Codecs.versioned(2, DetectorRequest.class),
                    Codecs.versioned(2, VERDICTS));

    @Tag(1)
    record Waits(Contender contender, List<Blocker> blockers, long ttlMillis)
            implements DetectorRequest {}

    @Tag(2)
    record WaitsNoMore(Contender contender) implements DetectorRequest {}

    /// Reports that a transaction has released or weakened row locks, and goes on.
    @Tag(3)
    record Released(Timestamp transaction) implements DetectorRequest {}
}
