package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The locks, values and write records of a batch, grouped by user key. Each key is decoded once,
/// and the engine and the caches then share the groups.
public final class KeyedWrites {
    private static final Comparator<Write> KEY_ORDER = (one, other) -> one.key.compareTo(other.key);

    private final List<Write> keys;
    private final List<EngineBatch.Write> state = new ArrayList<>();
    private final int size;

    // Changed only by the constructor.
    private int lookups;
    private boolean hasRecords;
    private boolean deletesRecords;
    private long newest;
    private boolean isAscending = true;
    private @Nullable Write last;

    /// One write to a user key, with a link to the key's next write. A cache may keep it, so it
    /// refers to no other key.
    public static final class Write {
        private final ByteSlice key;
        private final @Nullable ByteSlice sectionKey;
        private final EngineBatch.Write stored;
        private final @Nullable ByteSlice replaced;
        private @Nullable Write next;

        private Write(
                ByteSlice key,
                @Nullable ByteSlice sectionKey,
                EngineBatch.Write stored,
                @Nullable ByteSlice replaced) {
            this.key = key;
            this.sectionKey = sectionKey;
            this.stored = stored;
            this.replaced = replaced;
        }

        public ByteSlice key() {
            return key;
        }

        public EngineBatch.Write stored() {
            return stored;
        }

        /// Returns the batch's next write to the same user key, if there is one.
        public @Nullable Write next() {
            return next;
        }

        /// Returns the key of a write record in the newest section; null for a lock or a value.
        @Nullable ByteSlice sectionKey() {
            return sectionKey;
        }

        /// Returns the [entry][NewestSection] that a change follows, or no bytes if the key had no
        /// row. Returns null if the store has to look that up.
        @Nullable ByteSlice replaced() {
            return replaced;
        }
    }

    /// Groups a batch. Its writes to STATE have no user key, and are kept apart.
    ///
    /// @param replaced the [Write#replaced] of the batch's first writes, by position
    public KeyedWrites(EngineBatch batch, List<@Nullable ByteSlice> replaced) {
        List<EngineBatch.Write> writes = batch.writes();
        size = writes.size();
        keys = new ArrayList<>(size);
        int known = replaced.size();
        for (int i = 0; i < size; i++) {
            EngineBatch.Write write = writes.get(i);
            switch (write.family()) {
                case WRITE -> addRecord(write, i < known ? replaced.get(i) : null);
                case LOCK -> append(new Write(write.key(), null, write, null));
                case DEFAULT ->
                        append(new Write(VersionKey.userKey(write.key()), null, write, null));
                default -> state.add(write);
            }
        }
        // The keys of one command mostly ascend already.
        if (!isAscending) {
            regroup();
        }
    }

    /// Groups a batch whose replaced versions are unknown.
    public static KeyedWrites of(EngineBatch batch) {
        return new KeyedWrites(batch, List.of());
    }

    /// Returns the first write to each user key, in ascending order of the keys.
    public List<Write> keys() {
        return keys;
    }

    /// Returns the first position in [#keys], from a given one on, whose key is not below a bound.
    public int firstFrom(ByteSlice bound, int position) {
        int low = position;
        int high = keys.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (keys.get(middle).key.compareTo(bound) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /// Returns the number of writes in the batch.
    public int size() {
        return size;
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
        return new Timestamp(newest);
    }

    private void addRecord(EngineBatch.Write write, @Nullable ByteSlice replaced) {
        ByteSlice record = write.value();
        hasRecords = true;
        deletesRecords |= record == null;
        if (replaced == null && (record == null || WriteRecord.isChange(record))) {
            lookups++;
        }
        newest = Math.max(newest, VersionKey.timestampValue(write.key()));
        ByteSlice sectionKey = NewestSection.keyOfVersion(write.key());
        append(new Write(NewestSection.userKey(sectionKey), sectionKey, write, replaced));
    }

    /// Adds a chain of writes. It continues the chain before it if that has the same key.
    private void append(Write first) {
        int order = last == null ? 1 : first.key.compareTo(last.key);
        if (last != null && order == 0) {
            last.next = first;
        } else {
            keys.add(first);
            isAscending &= order > 0;
        }
        Write end = first;
        while (end.next != null) {
            end = end.next;
        }
        last = end;
    }

    /// Sorts the chains, and joins those of one key. The sort is stable.
    private void regroup() {
        Write[] chains = keys.toArray(new Write[0]);
        Arrays.sort(chains, KEY_ORDER);
        keys.clear();
        last = null;
        for (Write chain : chains) {
            append(chain);
        }
    }
}
