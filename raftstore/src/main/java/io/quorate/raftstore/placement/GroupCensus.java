package io.quorate.raftstore.placement;

import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.api.GroupStatus;
import io.quorate.raftstore.api.KeySpan;
import io.quorate.raftstore.api.Membership;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Counts a store's groups incrementally, and notices changes that matter to the `Scheduler`. Owned by one thread.
final class GroupCensus {
    private final Map<GroupId, Entry> entries = new HashMap<>();
    private int replicas;
    private int leaders;

    /// What a group contributes to a `StoreReport`, apart from its load.
    private record Entry(
            boolean isLeading,
            long term,
            Membership members,
            @Nullable KeySpan keys,
            @Nullable GroupId mergePartner,
            LocalGroup.@Nullable TransferRequest transferRequest) {}

    /// Returns whether the store's report changes.
    ///
    /// @param group null if it is closed
    boolean update(GroupId id, @Nullable LocalGroup group) {
        if (group == null) {
            Entry last = entries.remove(id);
            count(last, -1);
            return last != null;
        }
        GroupStatus status = group.status();
        Entry entry =
                new Entry(
                        status.leading(),
                        status.term(),
                        status.members(),
                        group.keys(),
                        group.mergePartner(),
                        group.lastTransferRequest());
        Entry last = entries.put(id, entry);
        count(last, -1);
        count(entry, 1);
        return !entry.equals(last);
    }

    int replicas() {
        return replicas;
    }

    int leaders() {
        return leaders;
    }

    private void count(@Nullable Entry entry, int sign) {
        if (entry != null) {
            replicas += entry.members().isEmpty() ? 0 : sign;
            leaders += entry.isLeading() ? sign : 0;
        }
    }
}
