package io.quorate.raftstore.raft;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.raftstore.raft.message.Entry;
import io.quorate.raftstore.raft.message.EntryKind;
import java.util.AbstractList;
import java.util.List;
import java.util.RandomAccess;

/// Consecutive entries of one term and kind, kept as what they carry. An [Entry] is made when one is
/// asked for, and rarely outlives the question: replicating an entry costs a leader no object.
final class EntryRun extends AbstractList<Entry> implements RandomAccess {
    private final long term;
    private final long firstIndex;
    private final EntryKind kind;
    private final List<ByteSlice> data;
    private final long payloadBytes;
    private final long sizeBytes;

    /// @param data not changed from now on
    EntryRun(long term, long firstIndex, EntryKind kind, List<ByteSlice> data) {
        this.term = term;
        this.firstIndex = firstIndex;
        this.kind = kind;
        this.data = data;
        long payload = 0;
        long size = 0;
        for (int place = 0; place < data.size(); place++) {
            ByteSlice each = data.get(place);
            payload += each.length();
            size += Entry.sizeBytes(term, firstIndex + place, each);
        }
        this.payloadBytes = payload;
        this.sizeBytes = size;
    }

    /// The length of all data of some entries.
    static long payloadBytes(List<Entry> entries) {
        if (entries instanceof EntryRun run) {
            return run.payloadBytes;
        }
        long bytes = 0;
        for (Entry entry : entries) {
            bytes += entry.data().length();
        }
        return bytes;
    }

    /// The [Entry#sizeBytes()] of some entries together.
    static long sizeBytes(List<Entry> entries) {
        if (entries instanceof EntryRun run) {
            return run.sizeBytes;
        }
        long bytes = 0;
        for (Entry entry : entries) {
            bytes += entry.sizeBytes();
        }
        return bytes;
    }

    @Override
    public Entry get(int place) {
        return new Entry(term, firstIndex + place, kind, data.get(place));
    }

    @Override
    public int size() {
        return data.size();
    }

    @Override
    public List<Entry> subList(int from, int to) {
        return new EntryRun(term, firstIndex + from, kind, data.subList(from, to));
    }
}
