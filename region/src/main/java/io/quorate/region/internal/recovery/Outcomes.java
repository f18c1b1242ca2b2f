package io.quorate.region.internal.recovery;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.WriteRecord;
import io.quorate.tso.api.Timestamp;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decides the transactions that have locks in the surviving data. Takes all locks first, then all write records.
///
/// The primary key alone does not decide: its replica may lag behind one in which the transaction has committed.
final class Outcomes {
    private final Map<Timestamp, Evidence> byStart = new HashMap<>();

    private static final class Evidence {
        private long locks;
        private Timestamp minCommit = Timestamp.ZERO;

        /// How many keys an async commit has, if its primary is among the locks; otherwise 0.
        private long asyncKeys;

        private @Nullable Timestamp commit;
    }

    void add(ByteSlice key, LockRecord lock) {
        Evidence evidence = byStart.computeIfAbsent(lock.start(), _ -> new Evidence());
        evidence.locks++;
        evidence.minCommit = Timestamp.max(evidence.minCommit, lock.minCommit());
        if (lock.protocol() == CommitProtocol.ASYNC && key.equals(lock.primary())) {
            evidence.asyncKeys = 1L + lock.secondaries().size();
        }
    }

    void add(Timestamp at, WriteRecord record) {
        if (record.kind() != WriteRecord.Kind.ROLLBACK && !byStart.isEmpty()) {
            committed(record.start(), at);
            record.sharers().forEach(sharer -> committed(sharer, at));
        }
    }

    /// Null if the transaction is rolled back. An async commit counts once all its keys are prewritten.
    @Nullable Timestamp commitOf(LockRecord lock) {
        Evidence evidence = Check.present(byStart.get(lock.start()), "all locks were added");
        return evidence.commit == null && evidence.locks == evidence.asyncKeys
                ? evidence.minCommit
                : evidence.commit;
    }

    private void committed(Timestamp start, Timestamp at) {
        Evidence evidence = byStart.get(start);
        if (evidence != null) {
            evidence.commit = at;
        }
    }
}
