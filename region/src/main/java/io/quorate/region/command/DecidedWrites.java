package io.quorate.region.command;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.CommittedTxn;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.RegionReply;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.LockRecord;
import io.quorate.region.mvcc.DecidedLocks;
import io.quorate.region.mvcc.KeyLocks;
import io.quorate.region.mvcc.MvccReader;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The writes that turn decided locks into commit records, as a [CommitCommand] for each of them would.
///
/// @param read as in [WriteCommand.Outcome]
public record DecidedWrites(List<EngineBatch.Write> writes, Timestamp read) {
    private static final DecidedWrites NONE = new DecidedWrites(List.of(), Timestamp.ZERO);

    /// Computes the writes, and has the reader show their result from now on. Locks that are gone are left out.
    /// So is a queued lock, unless the locks ahead of it are decided too.
    public static DecidedWrites assume(DecidedLocks decided, MvccReader reader) {
        if (decided.isEmpty()) {
            return NONE;
        }
        List<EngineBatch.Write> all = new ArrayList<>(2 * decided.byKey().size());
        Timestamp read = Timestamp.ZERO;
        for (Map.Entry<ByteSlice, List<CommittedTxn>> each : decided.byKey().entrySet()) {
            for (CommittedTxn txn : inCommitOrder(each.getValue())) {
                KeyLocks locks = reader.locks(each.getKey());
                LockRecord lock = locks.of(txn.start());
                if (lock != null && !lock.isPessimistic() && !lock.isQueued()) {
                    TxnWrites writes = new TxnWrites(reader);
                    writes.commit(locks, lock, txn.commit());
                    WriteCommand.Outcome commit = writes.with(new RegionReply.Done(null));
                    reader.assume(locks.key(), commit.writes());
                    all.addAll(commit.writes().writes());
                    read = Timestamp.max(read, commit.read());
                }
            }
        }
        return new DecidedWrites(all, read);
    }

    /// Sorts the decisions of a key into the order of its queue. Notices may arrive in any other.
    private static List<CommittedTxn> inCommitOrder(List<CommittedTxn> decided) {
        return decided.size() == 1
                ? decided
                : decided.stream().sorted(Comparator.comparing(CommittedTxn::commit)).toList();
    }

    /// These writes and then a command's. Only the last write to each key's locks is kept, because a removal would wake waiters.
    public EngineBatch followedBy(EngineBatch command) {
        if (writes.isEmpty()) {
            return command;
        }
        EngineBatch batch = new EngineBatch();
        Map<ByteSlice, EngineBatch.Write> locks = new LinkedHashMap<>();
        for (List<EngineBatch.Write> part : List.of(writes, command.writes())) {
            for (EngineBatch.Write write : part) {
                if (write.family() == Family.LOCK) {
                    locks.put(write.key(), write);
                } else {
                    batch.add(write);
                }
            }
        }
        locks.values().forEach(batch::add);
        return batch;
    }
}
