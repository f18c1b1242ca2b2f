package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.HeldLock;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RowLock;
import io.quorate.region.internal.SizeLimits;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.buffer.MutationBuffer;
import io.quorate.txn.buffer.MutationBuffer.Write;
import io.quorate.txn.call.ListView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a transaction has to prewrite: its writes, and the rows it locked without writing them, so that
/// those who did not wait for the lock find out at their own commit.
///
/// @param keys in order
/// @param mutations of these keys
/// @param newKeys the positions of the [new][Write#isNew] writes
record WriteSet(List<ByteSlice> keys, List<Mutation> mutations, BitSet newKeys) {
    /// So many mutations are made once; of more, each is made whenever it is needed, and not kept.
    private static final int FEW = 16_384;

    private static final long FEW_BYTES = 4 << 20;

    static WriteSet of(MutationBuffer buffer, TransactionLocks locks) {
        List<Write> writes = buffer.all();
        List<ByteSlice> written = buffer.keys();
        List<ByteSlice> onlyLocked = locks.keysBut(buffer::has);
        int[] places = merge(written, onlyLocked);
        List<ByteSlice> keys =
                new ListView<>(
                        places.length,
                        i -> places[i] >= 0 ? written.get(places[i]) : onlyLocked.get(~places[i]));
        List<Mutation> mutations =
                new ListView<>(
                        places.length,
                        i ->
                                places[i] >= 0
                                        ? mutationOf(writes.get(places[i]), locks)
                                        : mutation(keys.get(i), null, locks));
        BitSet newWrites = buffer.newKeys();
        BitSet newKeys = new BitSet(places.length);
        for (int i = 0; i < places.length; i++) {
            newKeys.set(i, places[i] >= 0 && newWrites.get(places[i]));
        }
        if (places.length > FEW || buffer.requestBytes() > FEW_BYTES) {
            return new WriteSet(keys, mutations, newKeys);
        }
        List<ByteSlice> keptKeys = new ArrayList<>(places.length);
        List<Mutation> kept = new ArrayList<>(places.length);
        for (int i = 0; i < places.length; i++) {
            Mutation mutation = mutations.get(i);
            keptKeys.add(mutation.key());
            kept.add(mutation);
        }
        return new WriteSet(keptKeys, kept, newKeys);
    }

    /// Chooses the primary key of a transaction without locks. Every lock stores that key, so a long
    /// first key gives way to the shortest.
    ByteSlice primary() {
        ByteSlice first = keys.getFirst();
        return first.length() <= SizeLimits.BOUNDARY_BYTES_MAX
                ? first
                : Collections.min(keys, Comparator.comparingInt(ByteSlice::length));
    }

    /// The same with a receipt in the mutation of a key that is only locked.
    WriteSet withReceipt(ByteSlice key, ByteSlice receipt) {
        int position = Collections.binarySearch(keys, key);
        Mutation lock = mutations.get(position);
        Mutation carrier =
                new Mutation(
                        LockKind.LOCK,
                        key,
                        receipt,
                        false,
                        lock.pessimistic(),
                        lock.conflictFloor(),
                        lock.mode());
        return new WriteSet(
                keys,
                new ListView<>(keys.size(), i -> i == position ? carrier : mutations.get(i)),
                newKeys);
    }

    /// The part that concerns one of the keys.
    WriteSet only(ByteSlice key) {
        return new WriteSet(List.of(key), List.of(mutations.get(keys.indexOf(key))), new BitSet());
    }

    /// The keys of both lists in order: an index into the first, or the complement of one into the second.
    private static int[] merge(List<ByteSlice> first, List<ByteSlice> second) {
        int[] places = new int[first.size() + second.size()];
        int inFirst = 0;
        int inSecond = 0;
        for (int i = 0; i < places.length; i++) {
            boolean takesFirst =
                    inSecond == second.size()
                            || (inFirst < first.size()
                                    && first.get(inFirst).compareTo(second.get(inSecond)) < 0);
            places[i] = takesFirst ? inFirst++ : ~inSecond++;
        }
        return places;
    }

    private static Mutation mutationOf(Write write, TransactionLocks locks) {
        return mutation(write.key(), write, locks);
    }

    private static Mutation mutation(ByteSlice key, @Nullable Write write, TransactionLocks locks) {
        LockKind kind = LockKind.LOCK;
        ByteSlice value = ByteSlice.EMPTY;
        RowLock mode = RowLock.KEY_SHARE;
        Timestamp floor = Timestamp.MAX;
        if (write != null) {
            kind = write.value() == null ? LockKind.DELETE : LockKind.PUT;
            value = write.value() == null ? ByteSlice.EMPTY : write.value();
            mode = RowLock.of(kind);
            floor = write.floor();
        }
        HeldLock noted = locks.noted(key);
        if (noted != null) {
            mode = mode.orStronger(noted.mode());
            floor = Timestamp.min(floor, noted.since());
        }
        HeldLock held = locks.held(key);
        if (held != null) {
            mode = mode.orStronger(held.mode());
            // The value cannot have changed since, unless the lock lets updates pass.
            floor =
                    held.mode() == RowLock.KEY_SHARE
                            ? Timestamp.min(floor, held.since())
                            : held.since();
        }
        return new Mutation(
                kind, key, value, write != null && write.mustNotExist(), held != null, floor, mode);
    }
}
