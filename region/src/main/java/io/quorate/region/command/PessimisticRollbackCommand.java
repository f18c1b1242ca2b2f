package io.quorate.region.command;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.RegionReply.Done;
import io.quorate.region.api.RegionRequest.PessimisticRollback;
import io.quorate.region.api.RowLock;
import io.quorate.region.format.LockRecord;
import io.quorate.region.mvcc.KeyLocks;
import io.quorate.region.mvcc.MvccReader;
import java.util.List;

/// Gives back or weakens pessimistic locks. Locks that a later statement raised since stay.
public final class PessimisticRollbackCommand implements WriteCommand {
    private final PessimisticRollback request;

    public PessimisticRollbackCommand(PessimisticRollback request) {
        this.request = request;
    }

    @Override
    public List<ByteSlice> keys() {
        return request.keys();
    }

    @Override
    public Outcome evaluate(MvccReader reader) {
        TxnWrites writes = new TxnWrites(reader);
        RowLock keep = request.keep();
        for (ByteSlice key : request.keys()) {
            KeyLocks locks = reader.locks(key);
            LockRecord lock = locks.of(request.start());
            if (lock != null
                    && lock.isPessimistic()
                    && !lock.forUpdate().isAfter(request.forUpdate())) {
                if (keep == null) {
                    writes.dropPessimisticLock(locks, lock);
                } else if (!keep.covers(lock.mode())) {
                    writes.weaken(locks, lock, keep);
                }
            }
        }
        return writes.with(new Done(null));
    }
}
