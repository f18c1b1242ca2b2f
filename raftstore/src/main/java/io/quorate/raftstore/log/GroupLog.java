package io.quorate.raftstore.log;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.error.QuorateException;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.raft.RaftStorage;
import io.quorate.raftstore.raft.message.Entry;
import io.quorate.raftstore.raft.message.EntryKind;
import io.quorate.raftstore.raft.message.Snapshot;
import io.quorate.raftstore.raft.ready.HardState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// The durable log of one group, as its core reads it: an index of where the entries lie, and the
/// newest of them in memory. Owned by the shard loop of the group.
///
/// Invariant: entries lie without a gap from `firstIndex()` to `lastIndex()`, terms never fall, and
/// the entry at `firstIndex() - 1` was compacted (or is the beginning of time).
public final class GroupLog implements RaftStorage {
    /// As much as one append holds.
    private static final long FETCH_BYTES_MAX = 1 << 20;

    /// An upper estimate of what [Entry#sizeBytes] adds to the data.
    private static final int HEADER_BYTES = 32;

    private static final EntryKind[] KINDS = EntryKind.values();

    private final GroupId group;
    private final Segments segments;
    private final EntryTable table = new EntryTable();
    private long compactedTerm;
    private HardState hardState = HardState.INITIAL;
    private @Nullable EntryCache cache;

    /// The snapshot whose installing was begun and not ended; 0 for none.
    private long installingIndex;

    private SnapshotShelf shelf = () -> null;

    private @Nullable Consumer<LogRead> fetcher;
    private LongPredicate mayFetch = _ -> true;

    /// The first indexes of the reads under way. Each follower, and applying, may wait for its own.
    private final List<Long> fetching = new ArrayList<>(0);

    private final List<LogRead> fetched = new ArrayList<>(0);

    /// Where a snapshot to send is found, if there is one at hand.
    public interface SnapshotShelf {
        @Nullable Snapshot take();
    }

    /// Reads the data of entries back.
    interface Segments {
        ByteSlice read(long sequence, int offset, int length) throws IOException;

        /// As [#rotted], for an error of the disk.
        QuorateException unreadable(IOException cause);

        /// Reports that bytes once synced came back different, and ends the node; the caller throws
        /// what it returns.
        QuorateException rotted(GroupId group, long index, long sequence, int offset);
    }

    GroupLog(GroupId group, Segments segments) {
        this.group = group;
        this.segments = segments;
    }

    public GroupId group() {
        return group;
    }

    /// The hard state found at opening.
    public HardState hardState() {
        return hardState;
    }

    @Override
    public long firstIndex() {
        return table.firstIndex();
    }

    @Override
    public long lastIndex() {
        return table.lastIndex();
    }

    @Override
    public long term(long index) {
        return index == table.firstIndex() - 1 ? compactedTerm : table.term(index);
    }

    @Override
    public List<Entry> entries(long low, long high, long maxBytes) {
        Check.that(low < high, "asks for at least one entry, not %d to %d", low, high);
        List<Entry> found = new ArrayList<>((int) Math.min(high - low, 64));
        long bytes = 0;
        List<LogRead> reads = fetched;
        for (long index = low; index < high; index++) {
            ByteSlice data = dataOf(index, reads);
            if (data == null) {
                if (fetcher != null && !found.isEmpty()) {
                    break;
                }
                LogRead read = planRead(index, high);
                reads = List.of(read);
                read.run();
                read.verify(group, _ -> true);
                data = Check.present(dataOf(index, reads), "a verified read has its entries");
            }
            Entry entry = entry(index, data);
            bytes += entry.sizeBytes();
            if (!found.isEmpty() && bytes > maxBytes) {
                break;
            }
            found.add(entry);
        }
        return found;
    }

    @Override
    public EntryKind kind(long index) {
        return KINDS[table.kind(index)];
    }

    @Override
    public boolean prefetch(long index) {
        if (fetcher == null || dataOf(index, fetched) != null) {
            return true;
        }
        if (!fetching.contains(index) && mayFetch.test(index)) {
            fetching.add(index);
            fetcher.accept(planRead(index, lastIndex() + 1));
        }
        return false;
    }

    /// From now on [#prefetch] hands reads to `newFetcher`. Each comes back through [#fetched].
    public void fetchWith(Consumer<LogRead> newFetcher) {
        fetcher = newFetcher;
    }

    /// From now on [#prefetch] begins a read only at an index that `gate` admits.
    public void fetchOnlyIf(LongPredicate gate) {
        mayFetch = gate;
    }

    /// Keeps the entries of a finished read until [#dropFetched].
    public void fetched(LogRead read) {
        read.verify(group, at -> table.contains(at.index()) && at.equals(locationOf(at.index())));
        fetching.remove(Long.valueOf(read.firstIndex()));
        fetched.add(read);
    }

    public void dropFetched() {
        fetched.clear();
    }

    @Override
    public @Nullable Snapshot snapshot() {
        return shelf.take();
    }

    /// From now on snapshots are asked for there.
    public void takeSnapshotsFrom(SnapshotShelf newShelf) {
        shelf = newShelf;
    }

    /// The index of a snapshot that was begun to be installed and, as far as the log knows, never was
    /// to the end; 0 for none.
    public long installingIndex() {
        return installingIndex;
    }

    /// The term of the entry before the first one.
    public long compactedTerm() {
        return compactedTerm;
    }

    /// Everything before is gone: the log goes on after a snapshot that is being installed.
    public void beganSnapshot(long index, long term) {
        table.restartAt(index + 1);
        compactedTerm = term;
        installingIndex = index;
    }

    public void endedSnapshot(long index) {
        if (installingIndex == index) {
            installingIndex = 0;
        }
    }

    /// The bytes of all entries there are.
    public long bytes() {
        return table.bytes();
    }

    /// The heap that the index of the entries takes.
    public long indexBytes() {
        return table.heapBytes();
    }

    /// The smallest index from which on the entries have at most that many bytes.
    public long indexOfLast(long bytesMax) {
        long left = table.bytes();
        long index = table.firstIndex();
        while (left > bytesMax) {
            left -= table.length(index);
            index++;
        }
        return index;
    }

    /// Takes in entries that are durable from now on, in place of all from their first index on.
    public void appended(EntriesItem item) {
        Check.that(item.sequence() != 0, "entries are written before they are taken in");
        if (item.isCopy()) {
            moved(item);
            return;
        }
        Check.that(
                item.firstIndex() >= firstIndex() && item.firstIndex() <= lastIndex() + 1,
                "entries from %d follow a log that ends at %d",
                item.firstIndex(),
                lastIndex());
        table.truncateFrom(item.firstIndex());
        for (int place = 0; place < item.entries().size(); place++) {
            put(item, place, cache != null);
        }
        if (cache != null) {
            cache.added(this, item.firstIndex(), item.lastIndex(), item.bytes());
        }
    }

    /// The entries lie elsewhere from now on, as far as they were not compacted meanwhile.
    private void moved(EntriesItem item) {
        for (int place = 0; place < item.entries().size(); place++) {
            long index = item.firstIndex() + place;
            if (index >= firstIndex() && index <= lastIndex()) {
                locate(item, place);
            }
        }
        item.takeIn();
    }

    /// Forgets entries up to `index`, which had `term`. An index beyond the end leaves an empty log
    /// that goes on behind it.
    public void compacted(long index, long term) {
        if (index < table.firstIndex() - 1) {
            return;
        }
        if (index <= table.lastIndex()) {
            table.dropBefore(index + 1);
        } else {
            table.restartAt(index + 1);
        }
        compactedTerm = term;
    }

    /// From now on new entries stay in memory as long as the cache has room.
    void cacheIn(EntryCache shardCache) {
        this.cache = shardCache;
    }

    /// Lets go of what is still held in memory of those entries.
    void uncache(long first, long last) {
        long from = Math.max(first, table.firstIndex());
        long to = Math.min(last, table.lastIndex());
        for (long index = from; index <= to; index++) {
            table.uncache(index);
        }
    }

    /// As [#appended], while reading the log at start: older entries may be in purged segments, so a
    /// log may begin anywhere. Answers false if there is a gap where there must be none.
    boolean recovered(EntriesItem item) {
        boolean overlaps =
                item.firstIndex() >= firstIndex() && item.firstIndex() <= lastIndex() + 1;
        if (overlaps) {
            table.truncateFrom(item.firstIndex());
        } else if (table.isEmpty() || item.firstIndex() < firstIndex()) {
            table.restartAt(item.firstIndex());
        } else {
            return false;
        }
        for (int place = 0; place < item.entries().size(); place++) {
            put(item, place, false);
        }
        return true;
    }

    void recovered(HardState newest) {
        hardState = newest;
    }

    private void put(EntriesItem item, int place, boolean cached) {
        Entry entry = item.entries().get(place);
        table.append(entry.term(), entry.kind().ordinal(), cached ? entry.data() : null);
        locate(item, place);
    }

    private void locate(EntriesItem item, int place) {
        Entry entry = item.entries().get(place);
        table.locate(
                entry.index(),
                item.sequence(),
                item.offset(place),
                entry.data().length(),
                item.checksum(place));
    }

    private @Nullable ByteSlice dataOf(long index, List<LogRead> reads) {
        ByteSlice data = table.cached(index);
        for (int place = 0; data == null && place < reads.size(); place++) {
            data = reads.get(place).dataOf(index, table.term(index));
        }
        return data;
    }

    private LogRead planRead(long low, long high) {
        List<LogRead.Location> locations = new ArrayList<>();
        long bytes = 0;
        for (long index = low; index < high && table.cached(index) == null; index++) {
            bytes += (long) HEADER_BYTES + table.length(index);
            if (index > low && bytes > FETCH_BYTES_MAX) {
                break;
            }
            locations.add(locationOf(index));
        }
        return new LogRead(segments, locations);
    }

    private LogRead.Location locationOf(long index) {
        return new LogRead.Location(
                index,
                table.term(index),
                table.sequence(index),
                table.offset(index),
                table.length(index),
                table.checksum(index));
    }

    private Entry entry(long index, ByteSlice data) {
        return new Entry(table.term(index), index, kind(index), data);
    }
}
