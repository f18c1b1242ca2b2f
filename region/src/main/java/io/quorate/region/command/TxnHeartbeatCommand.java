package io.quorate.region.command;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.RegionReply.Done;
import io.quorate.region.api.RegionRequest.TxnHeartbeat;
import io.quorate.region.format.LockRecord;
import io.quorate.region.mvcc.KeyLocks;
import io.quorate.region.mvcc.MvccReader;
import java.util.List;

/// Prolongs a running transaction; never shortens it.
public final class TxnHeartbeatCommand implements WriteCommand {
    private final TxnHeartbeat request;

    public TxnHeartbeatCommand(TxnHeartbeat request) {
        this.request = request;
    }

    @Override
    public List<ByteSlice> keys() {
        return List.of(request.primary());
    }

    @Override
    public Outcome evaluate(MvccReader reader) {
        ByteSlice key = request.primary();
        KeyLocks locks = reader.locks(key);
        LockRecord lock = locks.of(request.start());
        if (lock == null) {
            return Outcome.unchanged(new Done(new KeyError.LockNotFound(key)));
        }
        TxnWrites writes = new TxnWrites(reader);
        if (request.ttlMillis() > lock.ttlMillis()) {
            writes.changeLock(locks, lock.withTtl(request.ttlMillis()));
        }
        return writes.with(new Done(null));
    }
}
