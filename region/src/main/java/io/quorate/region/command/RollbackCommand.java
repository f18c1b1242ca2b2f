package io.quorate.region.command;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.RegionReply.Done;
import io.quorate.region.api.RegionRequest.Rollback;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.Version;
import io.quorate.region.mvcc.KeyLocks;
import io.quorate.region.mvcc.MvccReader;
import java.util.List;

/// Ends a transaction on keys for ever: whatever of it comes later finds the record and is refused,
/// and that is so for keys it never reached as well.
public final class RollbackCommand implements WriteCommand {
    private final Rollback request;

    public RollbackCommand(Rollback request) {
        this.request = request;
    }

    @Override
    public List<ByteSlice> keys() {
        return request.keys();
    }

    @Override
    public Outcome evaluate(MvccReader reader) {
        TxnWrites writes = new TxnWrites(reader);
        for (ByteSlice key : request.keys()) {
            KeyLocks locks = reader.locks(key);
            LockRecord lock = locks.of(request.start());
            if (lock != null) {
                writes.rollback(locks, request.start(), request.protect());
                continue;
            }
            Version record = reader.recordOf(key, request.start());
            if (record != null && !record.isRollback()) {
                return Outcome.unchanged(new Done(new KeyError.Committed(record.at())));
            }
            if (record == null && reader.mayForget(request.start())) {
                return Outcome.unchanged(new Done(new KeyError.TooOld(request.start())));
            }
            if (record == null || (request.protect() && !record.record().protectedRollback())) {
                writes.rollback(locks, request.start(), request.protect());
            }
        }
        return writes.with(new Done(null));
    }
}
