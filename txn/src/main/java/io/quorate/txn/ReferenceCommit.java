package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.api.LockKind;
import io.quorate.region.api.Mutation;
import io.quorate.region.api.RowLock;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.buffer.VisibleWrites;
import io.quorate.txn.internal.ReferenceTable;
import io.quorate.txn.internal.ReferenceTables;
import io.quorate.txn.internal.ReferenceTables.Location;
import io.quorate.txn.lock.Conflicts;
import io.quorate.txn.read.SnapshotCursor;
import io.quorate.txn.reference.ReferenceAccess;
import io.quorate.txn.reference.SizeLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The steps that precede the commit of a transaction that has written, locked or redefined reference tables.
final class ReferenceCommit {
    private final TransactionParts parts;
    private final TransactionLocks locks;
    private final ReferenceAccess access;

    /// The tables whose copies the commit outdates.
    private final Set<Long> changed = new TreeSet<>();

    /// The keys that only the prewrite locks for UPDATE, by the snapshot at which they were read.
    private final Map<Timestamp, List<ByteSlice>> exclusive = new TreeMap<>();

    private ReferenceCommit(TransactionParts parts) {
        this.parts = parts;
        locks = parts.locks();
        access = locks.references();
    }

    /// @param redefined the tables that gain or lose the option, or move to other keys; with a definition if they gain it
    static void prepare(TransactionParts parts, Map<Long, Optional<ReferenceTable>> redefined) {
        ReferenceTables tables = parts.services().copies().tables();
        if (!parts.buffer().isEmpty() && !(tables.isEmpty() && redefined.isEmpty())) {
            new ReferenceCommit(parts).prepare(tables, redefined);
        }
    }

    private void prepare(ReferenceTables tables, Map<Long, Optional<ReferenceTable>> redefined) {
        if (isAnyIn(tables, parts.buffer().keys())
                || isAnyIn(tables, locks.notedIn(RowLock.UPDATE))) {
            collect(tables);
        }
        redefined.values().forEach(table -> table.ifPresent(this::measure));
        redefined.keySet().stream().filter(tables::has).forEach(changed::add);
        exclusive.forEach(this::requireUnshared);
        revokeLeases();
        locks.shareNoted();
    }

    private static boolean isAnyIn(ReferenceTables tables, List<ByteSlice> keys) {
        for (ByteSlice key : keys) {
            Cancellation.step();
            if (tables.locate(key) != null) {
                return true;
            }
        }
        return false;
    }

    private void collect(ReferenceTables tables) {
        WriteSet all = WriteSet.of(parts.buffer(), locks);
        for (int i = 0; i < all.keys().size(); i++) {
            Cancellation.step();
            ByteSlice key = all.keys().get(i);
            Location location = tables.locate(key);
            if (location == null) {
                continue;
            }
            Mutation mutation = all.mutations().get(i);
            boolean isRow = location.table().rows().contains(key);
            if (mutation.kind() != LockKind.LOCK) {
                changed.add(location.table().id());
            }
            // A pessimistic transaction has locked every entry that a foreign key can name.
            if (mutation.mode() == RowLock.UPDATE
                    && (isRow || !parts.isPessimistic())
                    && access.isShareable(key)
                    && !locks.holds(key, RowLock.UPDATE)) {
                exclusive
                        .computeIfAbsent(mutation.conflictFloor(), _ -> new ArrayList<>())
                        .add(key);
            }
        }
    }

    private void measure(ReferenceTable table) {
        try (SnapshotCursor rows =
                new SnapshotCursor(
                        parts.snapshots().unvalidatedReader(parts.services().oracle().next()),
                        table.rows(),
                        false,
                        0,
                        new VisibleWrites(parts.buffer()).scan(table.rows(), false))) {
            SizeLimit.check(table, rows);
        }
    }

    /// Does for the nodes' KEY SHARE locks what a prewrite does for those of its region.
    private void requireUnshared(Timestamp snapshot, List<ByteSlice> keys) {
        Timestamp lastCommit;
        try {
            lastCommit =
                    parts.services()
                            .locker()
                            .awaitSharers(
                                    keys,
                                    access::stopSharing,
                                    parts.lifetime().start(),
                                    locks.timeoutMillis(),
                                    !parts.isPessimistic());
        } catch (QuorateException error) {
            throw !parts.isPessimistic() && error.code() == ErrorCode.DEADLOCK_DETECTED
                    ? Conflicts.rolledBack(error.message(), parts.options().autocommit())
                    : error;
        }
        if (lastCommit.isAfter(snapshot)) {
            throw Conflicts.newerRow(parts.options().autocommit());
        }
    }

    /// The regions know nothing of the snapshots that copies have served, so the commit has to follow a new timestamp.
    private void revokeLeases() {
        if (!changed.isEmpty()) {
            changed.forEach(access::revokeLeases);
            parts.snapshots().noteRead(parts.services().oracle().next());
        }
    }
}
