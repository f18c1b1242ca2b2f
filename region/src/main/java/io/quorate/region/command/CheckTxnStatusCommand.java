package io.quorate.region.command;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.api.KeyError;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RegionReply.Status;
import io.quorate.region.api.RegionRequest.CheckTxnStatus;
import io.quorate.region.api.TxnStatus;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.Version;
import io.quorate.region.mvcc.KeyLocks;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Someone met a lock and asks its primary what became of the transaction. The answer may make
/// itself true: a transaction that was silent too long, or that never reached its primary, is rolled
/// back by a protected record; one that goes on is pushed so that it commits after the asker's read.
///
/// An async commit lock is neither pushed nor rolled back here: the transaction's other keys decide. A
/// [pinned][LockRecord#isPinned] lock is not pushed.
public final class CheckTxnStatusCommand implements WriteCommand {
    private static final Logger log = LoggerFactory.getLogger(CheckTxnStatusCommand.class);

    private final CheckTxnStatus request;

    public CheckTxnStatusCommand(CheckTxnStatus request) {
        this.request = request;
    }

    @Override
    public List<ByteSlice> keys() {
        return List.of(request.primary());
    }

    @Override
    public Outcome evaluate(MvccReader reader) {
        TxnWrites writes = new TxnWrites(reader);
        KeyLocks locks = reader.locks(request.primary());
        LockRecord lock = locks.of(request.start());
        if (lock != null) {
            return writes.with(new Status(null, locked(reader, writes, locks, lock)));
        }
        Version record = reader.recordOf(request.primary(), request.start());
        if (record == null && reader.mayForget(request.start())) {
            return Outcome.unchanged(new Status(new KeyError.TooOld(request.start()), null));
        }
        return writes.with(
                new Status(null, record == null ? missing(writes, locks) : statusOf(record)));
    }

    static TxnStatus statusOf(Version record) {
        return record.isRollback()
                ? new TxnStatus.RolledBack()
                : new TxnStatus.Committed(record.at());
    }

    private TxnStatus missing(TxnWrites writes, KeyLocks locks) {
        if (!request.rollbackIfMissing()) {
            // The prewrite that is still to come may compute the commit timestamp.
            writes.readAt(request.caller());
            return new TxnStatus.Missing();
        }
        // A transaction that released its primary at a savepoint may lock it again.
        return request.resolvingPessimistic()
                ? new TxnStatus.PessimisticLockGone()
                : rollback(writes, locks);
    }

    private TxnStatus locked(MvccReader reader, TxnWrites writes, KeyLocks locks, LockRecord lock) {
        if (!lock.primary().equals(request.primary())) {
            // The transaction chose another primary since the asker's lock was written: this key
            // decides nothing. But a prewrite names the true primary, whose lock a late request has
            // changed then.
            return !request.resolvingPessimistic()
                            && lock.isPessimistic()
                            && lock.isExpired(request.now())
                    ? expired(writes, locks, lock)
                    : live(lock);
        }
        if (lock.protocol() == CommitProtocol.ASYNC) {
            LockInfo first = TxnWrites.firstAheadOf(reader, locks, lock);
            return first == null
                    ? new TxnStatus.Async(lock.info(request.primary()), lock.secondaries())
                    : new TxnStatus.Queued(first);
        }
        if (request.pins()) {
            LockRecord pinned = lock.pinned();
            writes.changeLock(locks, pinned);
            return live(pinned);
        }
        if (lock.isExpired(request.now())) {
            return expired(writes, locks, lock);
        }
        Timestamp pushed = new Timestamp(request.caller().value() + 1);
        boolean mayPush = !request.caller().equals(Timestamp.MAX) && !lock.isPinned();
        if (!mayPush || !pushed.isAfter(lock.minCommit())) {
            return live(lock);
        }
        LockRecord after = lock.withMinCommit(pushed);
        writes.changeLock(locks, after);
        // A pessimistic lock may go, and the push with it.
        writes.readAt(request.caller());
        return live(after);
    }

    /// A pessimistic lock leaves a record too, so that its holder cannot commit as if it had had the row all along.
    private TxnStatus expired(TxnWrites writes, KeyLocks locks, LockRecord lock) {
        log.warn(
                "lock expired, rolling its transaction back start={} primary={} ttlMillis={}",
                lock.start(),
                request.primary(),
                lock.ttlMillis());
        return rollback(writes, locks);
    }

    private TxnStatus rollback(TxnWrites writes, KeyLocks locks) {
        writes.rollback(locks, request.start(), true);
        return new TxnStatus.RolledBack();
    }

    private TxnStatus live(LockRecord lock) {
        return new TxnStatus.Live(lock.info(request.primary()), lock.minCommit());
    }
}
