package io.quorate.region.command;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionReply.Done;
import io.quorate.region.api.RegionRequest.Commit;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.Version;
import io.quorate.region.mvcc.KeyLocks;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The second phase of a commit. On the primary it decides the transaction.
public final class CommitCommand implements WriteCommand {
    private final Commit request;
    private boolean isAsync;

    public CommitCommand(Commit request) {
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
            if (lock == null || lock.isPessimistic()) {
                KeyError error = withoutLock(key, reader.recordOf(key, request.start()));
                if (error != null) {
                    return Outcome.unchanged(new Done(error));
                }
            } else {
                KeyError error = obstacle(reader, locks, lock, request.commit());
                if (error != null) {
                    return Outcome.unchanged(new Done(error));
                }
                isAsync = lock.protocol() == CommitProtocol.ASYNC;
                writes.commit(locks, lock, request.commit());
            }
        }
        return writes.with(new Done(null));
    }

    @Override
    public boolean resolvesLocks() {
        return true;
    }

    @Override
    public boolean mayUseFiles() {
        return !isAsync;
    }

    /// Returns why a prewritten lock cannot be committed at a timestamp now; null if it can.
    static @Nullable KeyError obstacle(
            MvccReader reader, KeyLocks locks, LockRecord lock, Timestamp commit) {
        if (commit.isBefore(lock.minCommit())) {
            return new KeyError.CommitTooEarly(locks.key(), lock.minCommit());
        }
        LockInfo first = TxnWrites.firstAheadOf(reader, locks, lock);
        return first == null ? null : new KeyError.Locked(first);
    }

    /// Nothing is wrong if the commit was done before.
    private @Nullable KeyError withoutLock(ByteSlice key, @Nullable Version record) {
        if (record == null || record.isRollback()) {
            return new KeyError.LockNotFound(key);
        }
        return record.at().equals(request.commit()) ? null : new KeyError.Committed(record.at());
    }
}
