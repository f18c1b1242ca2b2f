package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.Mutation;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.buffer.KeyNumbers;
import io.quorate.txn.buffer.MutationBuffer;
import io.quorate.txn.buffer.MutationBuffer.Write;
import io.quorate.txn.call.ListView;
import io.quorate.txn.lock.LockTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What a transaction has to prewrite: its writes, and the rows it locked without writing them, so that
/// those who did not wait for the lock find out at their own commit.
final class WriteSet {
    /// So many mutations are made once; of more, each is made whenever it is needed, and not kept.
    private static final int FEW = 1_000;

    private final LockTable locks;
    private final KeyNumbers noted;

    private WriteSet(LockTable locks, KeyNumbers noted) {
        this.locks = locks;
        this.noted = noted;
    }

    /// In key order.
    ///
    /// @param noted keys that an optimistic transaction means to lock, with the timestamp they were
    ///     read at
    static List<Mutation> of(MutationBuffer buffer, LockTable locks, KeyNumbers noted) {
        WriteSet set = new WriteSet(locks, noted);
        List<Write> writes = buffer.all();
        List<Mutation> written = new ListView<>(writes.size(), i -> set.mutation(writes.get(i)));
        SortedSet<ByteSlice> onlyLocked = new TreeSet<>();
        for (List<ByteSlice> keys : List.of(locks.held(), noted.keys())) {
            for (ByteSlice key : keys) {
                Cancellation.step();
                if (!buffer.has(key)) {
                    onlyLocked.add(key);
                }
            }
        }
        if (onlyLocked.isEmpty()) {
            return written.size() <= FEW ? List.copyOf(written) : written;
        }
        List<Mutation> all = new ArrayList<>(written);
        onlyLocked.forEach(key -> all.add(set.mutation(key, null)));
        all.sort(Comparator.comparing(Mutation::key));
        return all;
    }

    private Mutation mutation(Write write) {
        return mutation(write.key(), write);
    }

    private Mutation mutation(ByteSlice key, @Nullable Write write) {
        LockKind kind = LockKind.LOCK;
        ByteSlice value = ByteSlice.EMPTY;
        boolean mustNotExist = false;
        Timestamp floor = Timestamp.MAX;
        if (write != null) {
            kind = write.value() == null ? LockKind.DELETE : LockKind.PUT;
            value = write.value() == null ? ByteSlice.EMPTY : write.value();
            mustNotExist = write.mustNotExist();
            floor = write.floor();
        }
        floor = Timestamp.min(floor, new Timestamp(noted.get(key, Timestamp.MAX.value())));
        Timestamp lockedAt = locks.forUpdate(key);
        if (lockedAt != null) {
            // Nothing can have changed since, for the lock was there.
            floor = lockedAt;
        }
        return new Mutation(kind, key, value, mustNotExist, lockedAt != null, floor);
    }
}
