package io.quorate.raftstore.log;

import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.log.LogBatch.CompactItem;
import io.quorate.raftstore.log.LogBatch.HardStateItem;
import io.quorate.raftstore.raft.ready.HardState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// What of each group lies in which segment, so that one can tell when a segment is not needed any
/// more. Owned by the log writer.
final class Ledger {
    private final HashMap<GroupId, GroupState> groups = new HashMap<>();

    /// By segment, how many groups have entries there that their log still needs.
    private final TreeMap<Long, Integer> holders = new TreeMap<>();

    /// Where snapshots that are being installed were begun.
    private final TreeMap<GroupId, Installation> installing = new TreeMap<>();

    /// Groups that were destroyed here, as of which entry. Kept for good: nothing older may come back.
    private final TreeMap<GroupId, Tombstone> tombstones = new TreeMap<>();

    private record Tombstone(long index, long sequence) {}

    /// Entries of one group in one segment that are still needed.
    private record Held(long sequence, long first, long last) {}

    /// The newest state of a group, and the segments in which it was last written; 0 for never.
    private final class GroupState {
        private HardState hardState = HardState.INITIAL;
        private long hardStateSequence;
        private long compactedIndex;
        private long compactedTerm;
        private long compactedSequence;

        /// In the order of the log.
        private final ArrayDeque<Held> held = new ArrayDeque<>();

        /// Entries `first` to `last` take the place of all from `first` on.
        void wrote(long first, long last, long sequence) {
            while (!held.isEmpty() && held.getLast().last() >= first) {
                Held overtaken = held.removeLast();
                if (overtaken.first() < first) {
                    held.addLast(new Held(overtaken.sequence(), overtaken.first(), first - 1));
                } else {
                    letGo(overtaken);
                }
            }
            long from = first;
            if (!held.isEmpty() && held.getLast().sequence() == sequence) {
                from = held.removeLast().first();
            } else {
                holders.merge(sequence, 1, Integer::sum);
            }
            held.addLast(new Held(sequence, from, last));
        }

        void compacted(long index, long term, long sequence) {
            compactedIndex = index;
            compactedTerm = term;
            compactedSequence = sequence;
            while (!held.isEmpty() && held.getFirst().last() <= index) {
                letGo(held.removeFirst());
            }
        }

        void forgetEntries() {
            held.forEach(this::letGo);
            held.clear();
        }

        private void letGo(Held gone) {
            holders.computeIfPresent(gone.sequence(), (_, count) -> count == 1 ? null : count - 1);
        }
    }

    /// Notes that an item was written to a segment.
    void wrote(LogBatch.GroupItem item, long sequence) {
        if (item instanceof LogBatch.TombstoneItem(GroupId group, long index)) {
            bury(group, index, sequence);
            return;
        }
        GroupState state = groups.computeIfAbsent(item.group(), _ -> new GroupState());
        switch (item) {
            case EntriesItem entries ->
                    state.wrote(entries.firstIndex(), entries.lastIndex(), sequence);
            case HardStateItem hardState -> {
                state.hardState = hardState.state();
                state.hardStateSequence = sequence;
            }
            case CompactItem compact -> {
                if (compact.index() >= state.compactedIndex) {
                    state.compacted(compact.index(), compact.term(), sequence);
                }
            }
            case LogBatch.SnapshotBeginItem begin -> {
                state.forgetEntries();
                state.compacted(begin.index(), begin.term(), sequence);
                installing.put(begin.group(), new Installation(begin.index(), sequence));
            }
            case LogBatch.SnapshotEndItem end ->
                    installing.computeIfPresent(
                            end.group(), (_, begun) -> begun.index() == end.index() ? null : begun);
            case LogBatch.TombstoneItem _ -> {
                // Says nothing of the group's log.
            }
            case LogBatch.DestroyItem destroy -> {
                state.forgetEntries();
                groups.remove(destroy.group());
                installing.remove(destroy.group());
                bury(destroy.group(), destroy.index(), sequence);
            }
        }
    }

    private void bury(GroupId group, long index, long sequence) {
        Tombstone before = tombstones.get(group);
        long newest = before == null ? index : Math.max(index, before.index());
        tombstones.put(group, new Tombstone(newest, sequence));
    }

    /// Of a group that joins anew nothing counts but its hard state.
    void quarantine(GroupId group) {
        GroupState state = groups.get(group);
        if (state != null) {
            state.forgetEntries();
            state.compactedIndex = 0;
            state.compactedSequence = 0;
        }
        installing.remove(group);
    }

    /// All groups that something is known of.
    Set<GroupId> groups() {
        return groups.keySet();
    }

    /// The index up to which a group's log is compacted; 0 if it never was.
    long compactedIndex(GroupId group) {
        GroupState state = groups.get(group);
        return state == null ? 0 : state.compactedIndex;
    }

    /// Forgets what the group's log holds of entries that were compacted.
    void compact(GroupLog log) {
        GroupState state = groups.get(log.group());
        if (state != null && state.compactedSequence != 0) {
            log.compacted(state.compactedIndex, state.compactedTerm);
        }
    }

    /// As of which entry each group was destroyed here.
    Map<GroupId, Long> tombstones() {
        TreeMap<GroupId, Long> indexes = new TreeMap<>();
        tombstones.forEach((group, tombstone) -> indexes.put(group, tombstone.index()));
        return indexes;
    }

    /// Whether no entry in a segment is needed, and no snapshot begun in it waits for its end: the
    /// beginning cannot be written again behind the entries that follow it.
    boolean isDead(long sequence) {
        return !holders.containsKey(sequence)
                && installing.values().stream().noneMatch(begun -> begun.sequence() == sequence);
    }

    /// The groups that need entries of a segment.
    List<GroupId> holdersOf(long sequence) {
        List<GroupId> found = new ArrayList<>();
        groups.forEach((group, state) -> {
            if (state.held.stream().anyMatch(held -> held.sequence() == sequence)) {
                found.add(group);
            }
        });
        return found;
    }

    /// Adds to `batch` what must be written again before the segments up to `sequence` go.
    void carryForward(long sequence, LogBatch batch) {
        tombstones.forEach((group, tombstone) -> {
            if (isWithin(tombstone.sequence(), sequence)) {
                batch.bury(group, tombstone.index());
            }
        });
        groups.forEach((group, state) -> {
            if (isWithin(state.hardStateSequence, sequence)) {
                batch.hardState(group, state.hardState);
            }
            if (isWithin(state.compactedSequence, sequence)) {
                batch.compact(group, state.compactedIndex, state.compactedTerm);
            }
        });
    }

    private static boolean isWithin(long writtenTo, long sequence) {
        return writtenTo != 0 && writtenTo <= sequence;
    }

    /// A snapshot that is being installed, and the segment that has its beginning.
    private record Installation(long index, long sequence) {}
}
