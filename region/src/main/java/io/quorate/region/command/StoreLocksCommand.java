package io.quorate.region.command;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.RegionReply.Done;
import io.quorate.region.mvcc.KeyLocks;
import io.quorate.region.mvcc.MvccReader;
import java.util.List;

/// Has all replicas keep locks that only the leader had: somebody else is to lead, or the region is to be
/// cut, and no transaction shall lose what it holds by that.
public final class StoreLocksCommand implements WriteCommand {
    private final List<ByteSlice> keys;

    public StoreLocksCommand(List<ByteSlice> keys) {
        this.keys = keys.stream().distinct().toList();
    }

    @Override
    public List<ByteSlice> keys() {
        return keys;
    }

    @Override
    public Outcome evaluate(MvccReader reader) {
        TxnWrites writes = new TxnWrites(reader);
        for (ByteSlice key : keys) {
            KeyLocks locks = reader.locks(key);
            // A row lock behind a queue must stay where the leader can drop it.
            if (locks.queue().isEmpty()
                    || locks.held().stream().allMatch(lock -> lock.mode().isShared())) {
                writes.storeHeld(locks);
            }
        }
        return writes.with(new Done(null));
    }
}
