package io.quorate.txn;

import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.buffer.MutationBuffer;
import io.quorate.txn.read.ReadSet;
import org.jspecify.annotations.Nullable;

/// The state of a [PercolatorTransaction] that passes between a root and its leaves.
///
/// @param readSet null unless the commit validates reads
record TransactionParts(
        TransactionOptions options,
        TransactionLifetime lifetime,
        Snapshots snapshots,
        MutationBuffer buffer,
        TransactionLocks locks,
        @Nullable ReadSet readSet) {}
