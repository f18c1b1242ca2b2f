package io.quorate.sql.lock.model;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Added;
import io.quorate.common.codec.Fixed;
import io.quorate.tso.api.Timestamp;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Who holds and awaits which locks, on one node or in the cluster.
///
/// @param ids of the transactions that have asked for one, by their starts. Every node sends
///     them; the component is nullable only because it is [Added]
/// @param awaitedKeys the beginning of the key of the row that a session awaits, by process id; null
///     before cluster version 8
public record LockListing(
        List<Lock> locks,
        List<Running> transactions,
        @Added(1) @Nullable SortedMap<Timestamp, Timestamp> ids,
        @Added(2) @Nullable SortedMap<Integer, ByteSlice> awaitedKeys) {
    /// The id to show for the transaction with this start.
    public Timestamp idOf(Timestamp start) {
        return ids == null ? start : ids.getOrDefault(start, start);
    }

    /// @param isLocal whether the node granted it without the host
    /// @param waitingSinceMillis by the node's wall clock; 0 if granted
    public record Lock(
            LockTag tag,
            TableLockMode mode,
            @Fixed int session,
            boolean isGranted,
            boolean isLocal,
            @Fixed long waitingSinceMillis) {}

    /// A session's transaction. Row locks are in the regions and show only when somebody waits for them.
    ///
    /// @param waitsFor the transactions whose row lock it awaits
    public record Running(@Fixed int session, Timestamp start, List<Timestamp> waitsFor) {}
}
