package io.quorate.txn.commit;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.Dependency;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.Mutation;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.call.BatchLimit;
import io.quorate.txn.lock.TransactionAge;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A transaction that is to be committed.
///
/// @param primary the key that decides; one of the mutated ones
/// @param mutations in ascending order of their keys
/// @param keys those of the mutations; they outlast the transaction's buffer
/// @param newKeys the positions of the keys that have no value, provided that the transaction commits. Nobody changes it
/// @param dependencies the pending versions under its locks; each is on a mutated key
/// @param bytes about how much the prewrites carry
/// @param reads the spans to validate, in order
/// @param snapshot at which they were read
/// @param forUpdate the commit lies after this; not before the for-update timestamp of any lock
/// @param drawingKey a mutated key whose region draws a timestamp that a computed commit must also follow; null if none does
/// @param locked whether it holds pessimistic locks
/// @param optimistic whether it has run without row locks, which makes it the victim of any deadlock
/// @param mayListKeys whether the primary's lock may list the other keys, as an async commit needs
/// @param batchLimit of its prewrites, and of the commits of its secondary keys
/// @param limit the end of the schema lease
/// @param lockTimeoutMillis how long to wait for others' locks; 0 without end
public record CommitPlan(
        Timestamp start,
        ByteSlice primary,
        List<Mutation> mutations,
        List<ByteSlice> keys,
        BitSet newKeys,
        List<Dependency> dependencies,
        long bytes,
        List<KeyRange> reads,
        Timestamp snapshot,
        Timestamp forUpdate,
        @Nullable ByteSlice drawingKey,
        boolean locked,
        boolean optimistic,
        boolean mayListKeys,
        BatchLimit batchLimit,
        CommitLimit limit,
        long lockTimeoutMillis,
        TransactionAge age) {
    /// The conflict floor of a mutation that may follow any version. Regions get a timestamp of the oracle in its place.
    public static final Timestamp NO_FLOOR = Timestamp.MAX;

    /// The primary of an async commit lists the other keys.
    public static final int ASYNC_KEYS_MAX = 256;

    private static final int ASYNC_KEY_BYTES_MAX = 4 << 10;

    public CommitPlan {
        boolean primaryMutated = false;
        ByteSlice last = null;
        for (ByteSlice key : keys) {
            primaryMutated |= key.equals(primary);
            Check.that(
                    last == null || last.compareTo(key) < 0, "each key is mutated once, in order");
            last = key;
            Cancellation.step();
        }
        Check.that(primaryMutated, "the primary is one of the mutated keys");
        for (Dependency dependency : dependencies) {
            Check.that(
                    Collections.binarySearch(keys, dependency.key()) >= 0,
                    "a prewrite checks each dependency");
        }
    }

    /// How it commits unless it can in one phase.
    CommitProtocol protocol() {
        if (!reads.isEmpty()) {
            return CommitProtocol.VALIDATED;
        }
        if (!mayListKeys || keys.size() > ASYNC_KEYS_MAX) {
            return CommitProtocol.TWO_PHASE;
        }
        long keyBytes = 0;
        for (ByteSlice key : keys) {
            keyBytes += key.length();
        }
        return keyBytes <= ASYNC_KEY_BYTES_MAX ? CommitProtocol.ASYNC : CommitProtocol.TWO_PHASE;
    }

    /// The positions of the new keys among some consecutive mutations.
    BitSet newKeysOf(List<Mutation> batch) {
        if (newKeys.isEmpty()) {
            return newKeys;
        }
        int from = Collections.binarySearch(keys, batch.getFirst().key());
        int to = from + batch.size();
        Check.that(keys.get(to - 1).equals(batch.getLast().key()), "a batch leaves out no key");
        return newKeys.get(from, to);
    }

    /// The dependencies on the keys of some consecutive mutations.
    List<Dependency> dependenciesOf(List<Mutation> batch) {
        if (dependencies.isEmpty()) {
            return dependencies;
        }
        KeyRange range = new KeyRange(batch.getFirst().key(), batch.getLast().key().successor());
        return dependencies.stream().filter(each -> range.contains(each.key())).toList();
    }

    /// All keys but the primary, in order.
    List<ByteSlice> secondaries() {
        List<ByteSlice> others = new ArrayList<>(keys);
        others.remove(primary);
        return List.copyOf(others);
    }
}
