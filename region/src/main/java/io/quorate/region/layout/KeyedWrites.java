package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The locks, values and write records of a batch, grouped by user key. Each key is decoded once,
/// and the engine and the caches then share the groups.
public final class KeyedWrites {
    private final List<OfKey> keys;
    private final List<EngineBatch.Write> state = new ArrayList<>();
    private final int lookups;
    private final boolean hasRecords;
    private final boolean deletesRecords;
    private final Timestamp newest;

    /// One write to a user key.
    ///
    /// @param sectionKey of a write record: its key in the newest section, of which `key` is a part
    /// @param replaced of a change: the [entry][NewestSection] that it follows, or no bytes if the
    ///     key had no row. Null if the store has to look that up
    public record Write(
            ByteSlice key,
            @Nullable ByteSlice sectionKey,
            EngineBatch.Write stored,
            @Nullable ByteSlice replaced) {}

    /// All writes to one user key, in the order of the batch.
    public record OfKey(ByteSlice key, List<Write> writes) {}

    /// Groups a batch. Its writes to STATE have no user key, and are kept apart.
    ///
    /// @param replaced the [Write#replaced] of the batch's first writes, by position
    public KeyedWrites(EngineBatch batch, List<@Nullable ByteSlice> replaced) {
        List<Write> all = new ArrayList<>(batch.writes().size());
        int unknown = 0;
        boolean records = false;
        boolean deletes = false;
        long newestValue = 0;
        for (int i = 0; i < batch.writes().size(); i++) {
            EngineBatch.Write write = batch.writes().get(i);
            ByteSlice before = i < replaced.size() ? replaced.get(i) : null;
            if (write.family() == Family.WRITE) {
                ByteSlice record = write.value();
                records = true;
                deletes |= record == null;
                if (before == null && (record == null || WriteRecord.isChange(record))) {
                    unknown++;
                }
                newestValue = Math.max(newestValue, VersionKey.timestampValue(write.key()));
            }
            if (write.family() == Family.STATE) {
                state.add(write);
            } else if (write.family() == Family.WRITE) {
                ByteSlice sectionKey = NewestSection.keyOfVersion(write.key());
                all.add(new Write(NewestSection.userKey(sectionKey), sectionKey, write, before));
            } else {
                ByteSlice key =
                        write.family() == Family.LOCK
                                ? write.key()
                                : VersionKey.userKey(write.key());
                all.add(new Write(key, null, write, null));
            }
        }
        lookups = unknown;
        hasRecords = records;
        deletesRecords = deletes;
        newest = new Timestamp(newestValue);
        keys = grouped(all);
    }

    /// Groups a batch whose replaced versions are unknown.
    public static KeyedWrites of(EngineBatch batch) {
        return new KeyedWrites(batch, List.of());
    }

    /// Returns the groups in ascending order of their keys.
    public List<OfKey> keys() {
        return keys;
    }

    List<EngineBatch.Write> state() {
        return state;
    }

    /// Returns how many writes need their key's entry from the engine.
    int lookups() {
        return lookups;
    }

    boolean hasRecords() {
        return hasRecords;
    }

    boolean deletesRecords() {
        return deletesRecords;
    }

    /// Returns the greatest timestamp of a write record, or zero.
    Timestamp newest() {
        return newest;
    }

    private static List<OfKey> grouped(List<Write> writes) {
        // The sort is stable, and a command's keys mostly ascend already.
        writes.sort(Comparator.comparing(Write::key));
        List<OfKey> groups = new ArrayList<>(writes.size());
        int first = 0;
        while (first < writes.size()) {
            Write head = writes.get(first);
            int end = first + 1;
            while (end < writes.size() && writes.get(end).key().equals(head.key())) {
                end++;
            }
            // A cache may keep a group, which must not hold the whole batch.
            groups.add(
                    new OfKey(
                            head.key(),
                            end == first + 1
                                    ? List.of(head)
                                    : List.copyOf(writes.subList(first, end))));
            first = end;
        }
        return groups;
    }
}
