package io.quorate.raftstore.log;

import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.raft.message.Entry;
import io.quorate.raftstore.raft.ready.HardState;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;

/// What is made durable together: items of any number of groups, in the order in which they take
/// effect.
public final class LogBatch {
    private final List<Item> items = new ArrayList<>();
    private long entryBytes;

    /// One thing to remember.
    sealed interface Item permits GroupItem, IndexItem, RecentItem, QuarantineItem {}

    /// One thing to remember of one group.
    sealed interface GroupItem extends Item
            permits EntriesItem,
                    HardStateItem,
                    CompactItem,
                    SnapshotBeginItem,
                    SnapshotEndItem,
                    DestroyItem,
                    TombstoneItem {
        GroupId group();
    }

    record HardStateItem(GroupId group, HardState state) implements GroupItem {}

    /// Entries up to `index`, which had `term`, are gone from the group's log.
    record CompactItem(GroupId group, long index, long term) implements GroupItem {}

    /// All entries are gone; the log goes on after `index`, which had `term`. The state machine is
    /// being replaced by a snapshot of that entry, and is not to be trusted before the end of it.
    record SnapshotBeginItem(GroupId group, long index, long term) implements GroupItem {}

    /// The state machine durably holds the snapshot begun before.
    record SnapshotEndItem(GroupId group, long index) implements GroupItem {}

    /// Nothing of the group is left on this node, which is no member of it as of entry `index`.
    record DestroyItem(GroupId group, long index) implements GroupItem {}

    /// The group was destroyed here as of entry `index`; it may have come back since.
    record TombstoneItem(GroupId group, long index) implements GroupItem {}

    /// How many items of each group the records before this one have in a segment: this one's own, or,
    /// in a segment's first record, the one before it.
    record IndexItem(long sequence, SortedMap<GroupId, Long> counts) implements Item {}

    /// What the records right before this one concern, newest first.
    record RecentItem(List<Run> runs) implements Item {}

    /// So many records in a row that concern these groups, each of them.
    record Run(int records, List<GroupId> groups) {}

    /// What is known of damage to the log, in place of all that was said of it before.
    ///
    /// @param lost the records that cannot be read any more
    /// @param strangers whether groups of which the log knows nothing are concerned too
    /// @param groups the groups that are concerned and have not joined anew
    record QuarantineItem(List<Lost> lost, boolean strangers, SortedSet<GroupId> groups)
            implements Item {}

    /// Records numbered `first` to `last`.
    record Lost(long first, long last) {}

    /// Adds consecutive entries of a group, which replace any there are from the first one's index
    /// on. Returns the item, which the group's index takes in once the batch is durable.
    public EntriesItem append(GroupId group, List<Entry> entries) {
        return append(new EntriesItem(group, entries, false));
    }

    /// Adds all entries that a group's log has once more, so that the segments in which they lie may
    /// go. No entries of the group may be on their way to the log.
    public EntriesItem move(GroupId group, List<Entry> entries) {
        return append(new EntriesItem(group, entries, true));
    }

    private EntriesItem append(EntriesItem item) {
        items.add(item);
        entryBytes += item.bytes();
        return item;
    }

    public void hardState(GroupId group, HardState state) {
        items.add(new HardStateItem(group, state));
    }

    public void compact(GroupId group, long index, long term) {
        items.add(new CompactItem(group, index, term));
    }

    public void beginSnapshot(GroupId group, long index, long term) {
        items.add(new SnapshotBeginItem(group, index, term));
    }

    public void endSnapshot(GroupId group, long index) {
        items.add(new SnapshotEndItem(group, index));
    }

    public void destroy(GroupId group, long index) {
        items.add(new DestroyItem(group, index));
    }

    /// Repeats what is to be remembered of a destroyed group.
    void bury(GroupId group, long index) {
        items.add(new TombstoneItem(group, index));
    }

    void add(Item item) {
        items.add(item);
    }

    /// Appends what another batch holds.
    public void addAll(LogBatch other) {
        items.addAll(other.items);
        entryBytes += other.entryBytes;
    }

    public boolean isEmpty() {
        return items.isEmpty();
    }

    /// The bytes of all entries' data, about what the batch will take on disk.
    public long entryBytes() {
        return entryBytes;
    }

    List<Item> items() {
        return items;
    }
}
