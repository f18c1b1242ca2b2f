package io.quorate.region.internal.recovery;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.CommitProtocol;
import io.quorate.region.format.LockRecord;
import io.quorate.region.format.WriteRecord;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decides the transactions that have locks in the surviving data. Takes all locks first, in their
/// stored order, then all write records, and then [decides][#decide].
///
/// The primary key alone does not decide: its replica may lag behind one in which the transaction has committed.
final class Outcomes {
    private final Map<Timestamp, Evidence> byStart = new LinkedHashMap<>();

    /// The transaction of the lock that was added last.
    private @Nullable Evidence previous;

    /// The owner of the lock ahead of a queued one, which has to commit at or below `floor`.
    private record Predecessor(Evidence owner, Timestamp floor) {
        boolean hasCommitted() {
            return owner.commit != null && !owner.commit.isAfter(floor);
        }
    }

    private static final class Evidence {
        private final List<Predecessor> predecessors = new ArrayList<>(0);
        private long locks;
        private Timestamp minCommit = Timestamp.ZERO;

        /// How many keys an async commit has, if its primary is among the locks; otherwise 0.
        private long asyncKeys;

        private @Nullable Timestamp commit;

        boolean hasAllLocks() {
            return locks == asyncKeys;
        }
    }

    void add(ByteSlice key, LockRecord lock) {
        Evidence evidence = byStart.computeIfAbsent(lock.start(), _ -> new Evidence());
        evidence.locks++;
        evidence.minCommit = Timestamp.max(evidence.minCommit, lock.minCommit());
        if (lock.protocol() == CommitProtocol.ASYNC && key.equals(lock.primary())) {
            evidence.asyncKeys = 1L + lock.secondaries().size();
        }
        Timestamp floor = lock.queueFloor();
        if (floor != null) {
            evidence.predecessors.add(
                    new Predecessor(Check.present(previous, "a queue has a first lock"), floor));
        }
        previous = evidence;
    }

    void add(Timestamp at, WriteRecord record) {
        if (record.kind() != WriteRecord.Kind.ROLLBACK && !byStart.isEmpty()) {
            committed(record.start(), at);
            record.sharers().forEach(sharer -> committed(sharer, at));
        }
    }

    /// Decides the async commits that have no commit record. Timestamps ascend along every queue.
    ///
    /// 1. A commit record proves that the locks ahead of that transaction's have committed too, even
    ///    if their other keys are lost. This goes from the end of a queue to its front.
    /// 2. Any other transaction commits if it has all its locks, and those ahead of them have
    ///    committed at or below their floors. This goes from the front to the end.
    void decide() {
        List<Evidence> all = new ArrayList<>(byStart.values());
        all.sort(Comparator.comparing(evidence -> evidence.minCommit));
        for (Evidence evidence : all.reversed()) {
            for (Predecessor ahead : evidence.predecessors) {
                Evidence owner = ahead.owner();
                if (evidence.commit != null && owner.commit == null) {
                    owner.commit = owner.hasAllLocks() ? owner.minCommit : ahead.floor();
                }
            }
        }
        for (Evidence evidence : all) {
            if (evidence.commit == null
                    && evidence.hasAllLocks()
                    && evidence.predecessors.stream().allMatch(Predecessor::hasCommitted)) {
                evidence.commit = evidence.minCommit;
            }
        }
    }

    /// Null if the transaction is rolled back.
    @Nullable Timestamp commitOf(LockRecord lock) {
        return Check.present(byStart.get(lock.start()), "all locks were added").commit;
    }

    private void committed(Timestamp start, Timestamp at) {
        Evidence evidence = byStart.get(start);
        if (evidence != null) {
            evidence.commit = at;
        }
    }
}
