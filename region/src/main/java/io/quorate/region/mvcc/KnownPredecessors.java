package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lists the versions that one command's changes replace, as far as they are known without a read:
/// a new key has none, and the lock of a row may have [kept][LockedVersions] it. For one thread.
///
/// A predecessor belongs to a version and not to a key, since one log entry may both delete a key
/// and write it as a new one.
final class KnownPredecessors {
    /// Stands for the predecessor of a key without a row.
    static final ByteSlice NO_ROW = ByteSlice.EMPTY;

    private final LockedVersions locked;
    private final LockedVersions.Owner owner;
    private final boolean isVerified;

    /// Pairs of a version key and its predecessor, in the order of the command's writes.
    private final List<ByteSlice> pairs = new ArrayList<>(0);

    private int nextPair;

    KnownPredecessors(LockedVersions locked, LockedVersions.Owner owner, boolean isVerified) {
        this.locked = locked;
        this.owner = owner;
        this.isVerified = isVerified;
    }

    /// Whether the command reads each known predecessor all the same, and compares.
    boolean isVerified() {
        return isVerified;
    }

    /// Keeps the entry of a row for a later command.
    void keep(ByteSlice key, ByteSlice entry) {
        locked.put(owner, key, entry);
    }

    /// Removes and returns the entry that an earlier command has kept; null if there is none.
    @Nullable ByteSlice takeKept(ByteSlice key) {
        return locked.take(owner, key);
    }

    void add(ByteSlice versionKey, ByteSlice predecessor) {
        pairs.add(versionKey);
        pairs.add(predecessor);
    }

    /// Returns the predecessor of the command's next change; null if it has to be read.
    @Nullable ByteSlice next(ByteSlice versionKey) {
        if (nextPair == pairs.size() || !pairs.get(nextPair).equals(versionKey)) {
            return null;
        }
        nextPair += 2;
        return pairs.get(nextPair - 1);
    }
}
