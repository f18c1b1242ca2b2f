package io.quorate.region.api;

import io.quorate.common.codec.FirstCode;

/// How the transaction of a prewritten lock gets its commit timestamp.
@FirstCode(1)
public enum CommitProtocol {
    /// From the oracle, after all prewrites. Readers may push it.
    TWO_PHASE,
    /// As [#TWO_PHASE], and its reads are validated at that timestamp: a push makes it validate again.
    VALIDATED,
    /// The highest minimum commit timestamp of its locks, which nobody can push. Once all its keys are locked, only
    /// its own coordinator may roll it back, and only unless [the leader decides][RegionCall#leaderDecides].
    ASYNC
}
