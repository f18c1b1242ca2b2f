package io.quorate.region.command;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionReply.Status;
import io.quorate.region.api.RegionRequest.CheckSecondaryLocks;
import io.quorate.region.api.TxnStatus;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.Version;
import io.quorate.region.mvcc.KeyLocks;
import io.quorate.region.mvcc.MvccReader;
import java.util.List;

/// Looks for the locks of an async commit. A key that is not prewritten yet keeps the transaction from being
/// committed, so the answer can be made true there: a protected record stops the prewrite, or a read makes it compute
/// a later timestamp.
///
/// A queued lock is not prewritten either, but it is never rolled back here. It may well commit, and
/// a cancel of its transaction must not fail those behind it.
public final class CheckSecondaryLocksCommand implements WriteCommand {
    private final CheckSecondaryLocks request;

    public CheckSecondaryLocksCommand(CheckSecondaryLocks request) {
        this.request = request;
    }

    @Override
    public List<ByteSlice> keys() {
        return request.keys();
    }

    @Override
    public Outcome evaluate(MvccReader reader) {
        LockInfo latest = null;
        LockInfo first = null;
        KeyLocks missing = null;
        for (ByteSlice key : request.keys()) {
            KeyLocks locks = reader.locks(key);
            LockRecord lock = locks.of(request.start());
            if (lock != null && !lock.isPessimistic()) {
                Check.that(
                        lock.protocol() == CommitProtocol.ASYNC,
                        "a transaction commits by one protocol");
                if (latest == null || lock.minCommit().isAfter(latest.minCommit())) {
                    latest = lock.info(key);
                }
                first = first == null ? TxnWrites.firstAheadOf(reader, locks, lock) : first;
                continue;
            }
            Version record = reader.recordOf(key, request.start());
            if (record != null) {
                return Outcome.unchanged(new Status(null, CheckTxnStatusCommand.statusOf(record)));
            }
            missing = locks;
        }
        if (missing != null) {
            return notPrewritten(reader, missing);
        }
        if (first != null) {
            return Outcome.unchanged(new Status(null, new TxnStatus.Queued(first)));
        }
        LockInfo lock = Check.present(latest, "a request has keys");
        return Outcome.unchanged(new Status(null, new TxnStatus.Live(lock, lock.minCommit())));
    }

    private Outcome notPrewritten(MvccReader reader, KeyLocks locks) {
        if (reader.mayForget(request.start())) {
            return Outcome.unchanged(new Status(new KeyError.TooOld(request.start()), null));
        }
        TxnWrites writes = new TxnWrites(reader);
        if (request.rollbackIfMissing()) {
            writes.rollback(locks, request.start(), true);
            return writes.with(new Status(null, new TxnStatus.RolledBack()));
        }
        writes.readAt(request.caller());
        return writes.with(new Status(null, new TxnStatus.Missing()));
    }
}
