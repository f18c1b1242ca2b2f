package io.quorate.txn.commit;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.Mutation;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.call.ListView;
import java.util.List;
import java.util.function.LongSupplier;

/// A transaction that is to be committed.
///
/// @param primary the key that decides; one of the mutated ones
/// @param mutations in ascending order of their keys
/// @param forUpdate the latest for-update timestamp of its locks; the start where it has none
/// @param locked whether it holds pessimistic locks
/// @param limit the end of the schema lease
/// @param lockTimeoutMillis how long to wait for others' locks; 0 without end
/// @param ageMillis how old the transaction is
public record CommitPlan(
        Timestamp start,
        ByteSlice primary,
        List<Mutation> mutations,
        Timestamp forUpdate,
        boolean locked,
        CommitLimit limit,
        long lockTimeoutMillis,
        LongSupplier ageMillis) {
    public CommitPlan {
        boolean primaryMutated = false;
        ByteSlice last = null;
        for (Mutation mutation : mutations) {
            ByteSlice key = mutation.key();
            primaryMutated |= key.equals(primary);
            Check.that(
                    last == null || last.compareTo(key) < 0, "each key is mutated once, in order");
            last = key;
            Cancellation.step();
        }
        Check.that(primaryMutated, "the primary is one of the mutated keys");
    }

    List<ByteSlice> keys() {
        return new ListView<>(mutations.size(), i -> mutations.get(i).key());
    }
}
