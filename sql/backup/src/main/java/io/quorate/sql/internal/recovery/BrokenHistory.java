package io.quorate.sql.internal.recovery;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.ddl.subscription.SubscriptionRows;
import io.quorate.sql.feed.slot.SlotStore;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/// Ends what relies on an unbroken history: backups and consumers may have transactions that a recovered cluster lacks.
public final class BrokenHistory {
    /// The identity and holds by which the cluster knows its backups, restores of a database or table, the progress of a restore, schedules,
    /// and the positions of subscriptions.
    private static final List<String> FORGOTTEN =
            List.of("bh", "bi", "bo", "bp", "bs", SubscriptionRows.PREFIX);

    private BrokenHistory() {}

    /// The new value of each row that changes; empty to delete it.
    ///
    /// @param rowsOf reads a range of the recovered data
    public static SortedMap<ByteSlice, Optional<ByteSlice>> changes(
            Function<KeyRange, SortedMap<ByteSlice, ByteSlice>> rowsOf) {
        SortedMap<ByteSlice, Optional<ByteSlice>> changes = new TreeMap<>();
        for (String prefix : FORGOTTEN) {
            rowsOf.apply(KeyRange.prefix(ByteSlice.utf8(prefix)))
                    .keySet()
                    .forEach(key -> changes.put(key, Optional.empty()));
        }
        rowsOf.apply(SlotStore.ROWS)
                .forEach((key, slot) -> changes.put(key, SlotStore.afterRecovery(slot)));
        return changes;
    }
}
