package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.internal.AttachedKeys;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.lock.Conflicts;
import io.quorate.txn.read.IndexCopy;
import io.quorate.txn.read.ReadSet;
import io.quorate.txn.read.SnapshotReader;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Makes the snapshots of a transaction's statements, and remembers what its commit must know about them. Each statement keeps its own
/// in a [StatementView].
///
/// Timestamps are drawn as late as possible: the start with the first statement, a READ COMMITTED snapshot with the
/// first read of its statement. While a transaction only reads newest versions, it draws none.
final class Snapshots {
    private final Services services;
    private final TransactionLifetime lifetime;

    /// Null unless the commit validates reads.
    private final @Nullable ReadSet readSet;

    private final LongAdder keysRead = new LongAdder();

    /// Also read by threads that fetch ahead.
    private volatile boolean followerReads;

    private volatile boolean readsCopies = true;

    private Timestamp latestRead = Timestamp.ZERO;
    private boolean isAheadOfOracle;
    private boolean hasReadNewest;
    private boolean hasNestedSnapshots;

    /// Whether sibling leaves read the same snapshot, so that it must stay.
    private boolean isShared;

    /// All keys as of a timestamp.
    record Snapshot(Timestamp timestamp, SnapshotReader reader) {}

    Snapshots(Services services, TransactionLifetime lifetime, @Nullable ReadSet readSet) {
        this.services = services;
        this.lifetime = lifetime;
        this.readSet = readSet;
    }

    /// A snapshot whose reads a SERIALIZABLE commit validates.
    Snapshot at(Timestamp timestamp) {
        return new Snapshot(timestamp, newReader(timestamp, readSet));
    }

    /// Reads without adding to what a SERIALIZABLE commit validates.
    SnapshotReader unvalidatedReader(Timestamp snapshot) {
        return newReader(snapshot, null);
    }

    /// Declares that the transaction reads the snapshot of its root, as its sibling leaves do.
    void share() {
        isShared = true;
    }

    /// Fails with SERIALIZATION_FAILURE if the snapshot must not be replaced.
    void requireUnshared() {
        if (isShared) {
            throw Conflicts.newerRow(false);
        }
    }

    /// Records that a statement has read one key without a timestamp.
    void noteNewestRead() {
        hasReadNewest = true;
    }

    /// Whether statements have run, and none of them needed a timestamp.
    boolean isStartDeferred() {
        return hasReadNewest && !lifetime.hasStarted();
    }

    void noteNestedSnapshots() {
        hasNestedSnapshots = true;
    }

    /// Whether a statement of this transaction has run others inside it, which take snapshots of their own.
    boolean hasNestedSnapshots() {
        return hasNestedSnapshots;
    }

    /// Makes the commit follow a timestamp at which something was read.
    void noteRead(Timestamp at) {
        latestRead = Timestamp.max(latestRead, at);
    }

    boolean allowsFollowerReads() {
        return followerReads;
    }

    /// Records that the transaction read, locked or depends on a version that may be newer than every timestamp it drew.
    void markAheadOfOracle() {
        isAheadOfOracle = true;
    }

    boolean isAheadOfOracle() {
        return isAheadOfOracle;
    }

    /// The latest snapshot of any statement, routine, cursor or check so far. A version that was read without a snapshot is
    /// [marked][#markAheadOfOracle] instead.
    Timestamp latestRead() {
        return latestRead;
    }

    void setFollowerReads(boolean allowed) {
        followerReads = allowed;
    }

    void setReadsCopies(boolean allowed) {
        readsCopies = allowed;
    }

    /// The node's copy of the key's index, if that is of a reference table and equals the snapshot.
    @Nullable IndexCopy copyOf(ByteSlice key, Timestamp snapshot) {
        return readsCopies && !AttachedKeys.isAttached(key)
                ? services.copies().find(key, snapshot)
                : null;
    }

    /// Counts keys that were read without a reader.
    void countKeysRead(int count) {
        keysRead.add(count);
    }

    long keysRead() {
        return keysRead.sum();
    }

    private SnapshotReader newReader(Timestamp snapshot, @Nullable ReadSet recorded) {
        noteRead(snapshot);
        Supplier<Timestamp> source =
                services.faults().readLatest() ? services.oracle()::next : () -> snapshot;
        return new SnapshotReader(
                services.calls(),
                services.resolver(),
                source,
                keysRead,
                () -> followerReads,
                this::copyOf,
                recorded);
    }
}
