package io.quorate.region.command;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.RegionReply.Done;
import io.quorate.region.api.RegionRequest.ResolveLock;
import io.quorate.region.format.LockRecord;
import io.quorate.region.mvcc.KeyLocks;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.tso.api.Timestamp;
import java.util.List;

/// Carries a transaction's verdict, which its primary gave, to locks it left elsewhere. Keys without
/// a lock of the transaction were settled before.
public final class ResolveLockCommand implements WriteCommand {
    private final ResolveLock request;

    public ResolveLockCommand(ResolveLock request) {
        this.request = request;
    }

    @Override
    public List<ByteSlice> keys() {
        return request.keys();
    }

    @Override
    public boolean resolvesLocks() {
        return true;
    }

    @Override
    public Outcome evaluate(MvccReader reader) {
        TxnWrites writes = new TxnWrites(reader);
        Timestamp commit = request.commit();
        for (ByteSlice key : request.keys()) {
            KeyLocks locks = reader.locks(key);
            LockRecord lock = locks.of(request.start());
            if (lock == null) {
                continue;
            }
            if (commit == null) {
                writes.rollback(locks, request.start(), false);
            } else if (lock.isPessimistic()) {
                // The transaction committed without this key: a late duplicate left the lock.
                writes.dropPessimisticLock(locks, lock);
            } else {
                KeyError error = CommitCommand.obstacle(reader, locks, lock, commit);
                if (error != null) {
                    return Outcome.unchanged(new Done(error));
                }
                writes.commit(locks, lock, commit);
            }
        }
        return writes.with(new Done(null));
    }
}
