package io.quorate.raftstore.log;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.raftstore.api.GroupId;
import io.quorate.raftstore.log.LogFormat.RecordHeader;
import io.quorate.raftstore.raft.message.Entry;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Makes a record of a batch, in one buffer that is used again for the next. Each entry's data is
/// copied exactly once, into the buffer that goes to the disk.
final class RecordEncoder {
    private static final int BUFFER_BYTES_AT_FIRST = 64 << 10;

    /// An unusually large record's buffer is given back afterwards. The pages of a load must fit: a dropped buffer stays
    /// allocated until the next garbage collection.
    private static final int BUFFER_BYTES_KEPT = 16 << 20;

    private static final int VAR_LONG_BYTES_MAX = 10;

    private ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES_AT_FIRST);

    /// How long a record of the batch may become.
    long bytesMax(LogBatch batch) {
        long sum = LogFormat.RECORD_HEADER_BYTES + LogFormat.RECORD_TRAILER_BYTES;
        for (LogBatch.Item item : batch.items()) {
            sum +=
                    1
                            + 5 * VAR_LONG_BYTES_MAX
                            + switch (item) {
                                case EntriesItem entries ->
                                        entries.bytes()
                                                + (1 + 2 * VAR_LONG_BYTES_MAX)
                                                        * (long) entries.entries().size();
                                case LogBatch.QuarantineItem quarantine ->
                                        (2L * quarantine.lost().size() + quarantine.groups().size())
                                                * VAR_LONG_BYTES_MAX;
                                case LogBatch.IndexItem index ->
                                        2L * VAR_LONG_BYTES_MAX * index.counts().size();
                                case LogBatch.RecentItem _, LogBatch.GroupItem _ -> 0;
                            };
        }
        return sum;
    }

    /// Encodes the items, and `before`, what is said of earlier records, if there is anything; returns the
    /// length of the whole record. [#seal] must follow.
    int encode(LogBatch batch, LogBatch.@Nullable Item before) {
        if (buffer.capacity() > BUFFER_BYTES_KEPT) {
            buffer = ByteBuffer.allocateDirect(BUFFER_BYTES_AT_FIRST);
        }
        buffer.clear().position(LogFormat.RECORD_HEADER_BYTES);
        if (before != null) {
            put(before);
        }
        for (LogBatch.Item item : batch.items()) {
            put(item);
        }
        reserve(LogFormat.RECORD_TRAILER_BYTES);
        return buffer.position() + LogFormat.RECORD_TRAILER_BYTES;
    }

    private void put(LogBatch.Item item) {
        switch (item) {
            case EntriesItem entries -> putEntries(entries);
            case LogBatch.HardStateItem state -> putHardState(state);
            case LogBatch.CompactItem compact -> putCompact(compact);
            case LogBatch.SnapshotBeginItem begin -> {
                putHead(LogFormat.ITEM_SNAPSHOT_BEGIN, begin.group().value());
                putVarLong(begin.index());
                putVarLong(begin.term());
            }
            case LogBatch.SnapshotEndItem end -> {
                putHead(LogFormat.ITEM_SNAPSHOT_END, end.group().value());
                putVarLong(end.index());
            }
            case LogBatch.TombstoneItem tombstone -> {
                putHead(LogFormat.ITEM_TOMBSTONE, tombstone.group().value());
                putVarLong(tombstone.index());
            }
            case LogBatch.DestroyItem destroy -> {
                putHead(LogFormat.ITEM_DESTROY, destroy.group().value());
                putVarLong(destroy.index());
            }
            case LogBatch.IndexItem index -> putIndex(index);
            case LogBatch.RecentItem recent -> putRecent(recent);
            case LogBatch.QuarantineItem quarantine -> putQuarantine(quarantine);
        }
    }

    /// Completes the record with its number and its segment's salt; returns it ready to be written, followed by so many zeros.
    ByteBuffer seal(long lsn, long durableLsn, long salt, int paddingBytes) {
        int payloadEnd = buffer.position();
        LogFormat.encode(
                new RecordHeader(payloadEnd - LogFormat.RECORD_HEADER_BYTES, lsn, durableLsn, salt),
                buffer,
                0);
        buffer.putInt(LogFormat.checksum(buffer, 0, payloadEnd));
        reserve(paddingBytes);
        return buffer.put(new byte[paddingBytes]).flip();
    }

    private void putEntries(EntriesItem item) {
        putHead(LogFormat.ITEM_ENTRIES, item.group().value());
        List<Entry> entries = item.entries();
        putVarLong(item.firstIndex());
        putVarLong(entries.size());
        for (int place = 0; place < entries.size(); place++) {
            Entry entry = entries.get(place);
            Check.that(
                    entry.index() == item.firstIndex() + place,
                    "entries follow each other: %d at place %d",
                    entry.index(),
                    place);
            ByteSlice data = entry.data();
            reserve(1 + 2 * VAR_LONG_BYTES_MAX + data.length());
            putVarLong(entry.term());
            buffer.put((byte) entry.kind().ordinal());
            putVarLong(data.length());
            int offset = buffer.position();
            data.copyTo(buffer);
            item.locate(place, offset, LogFormat.checksum(buffer, offset, data.length()));
        }
    }

    private void putHardState(LogBatch.HardStateItem item) {
        putHead(LogFormat.ITEM_HARD_STATE, item.group().value());
        putVarLong(item.state().term());
        putVarLong(item.state().vote());
        putVarLong(item.state().commit());
        putVarLong(item.state().leaderTerm());
    }

    private void putCompact(LogBatch.CompactItem item) {
        putHead(LogFormat.ITEM_COMPACT, item.group().value());
        putVarLong(item.index());
        putVarLong(item.term());
    }

    private void putIndex(LogBatch.IndexItem item) {
        putHead(LogFormat.ITEM_INDEX, item.sequence());
        putVarLong(item.counts().size());
        item.counts()
                .forEach((group, count) -> {
                    reserve(2 * VAR_LONG_BYTES_MAX);
                    putVarLong(group.value());
                    putVarLong(count);
                });
    }

    private void putRecent(LogBatch.RecentItem item) {
        putHead(LogFormat.ITEM_RECENT, item.runs().size());
        for (LogBatch.Run run : item.runs()) {
            reserve((2 + run.groups().size()) * VAR_LONG_BYTES_MAX);
            putVarLong(run.records());
            putVarLong(run.groups().size());
            for (GroupId group : run.groups()) {
                putVarLong(group.value());
            }
        }
    }

    private void putQuarantine(LogBatch.QuarantineItem item) {
        putHead(LogFormat.ITEM_QUARANTINE, item.strangers() ? 1 : 0);
        putVarLong(item.lost().size());
        for (LogBatch.Lost lost : item.lost()) {
            reserve(2 * VAR_LONG_BYTES_MAX);
            putVarLong(lost.first());
            putVarLong(lost.last());
        }
        reserve(VAR_LONG_BYTES_MAX);
        putVarLong(item.groups().size());
        for (GroupId group : item.groups()) {
            reserve(VAR_LONG_BYTES_MAX);
            putVarLong(group.value());
        }
    }

    /// The type of an item and its first number, with room for four numbers more.
    private void putHead(byte type, long first) {
        reserve(1 + 5 * VAR_LONG_BYTES_MAX);
        buffer.put(type);
        putVarLong(first);
    }

    /// As [io.quorate.common.codec.ByteWriter#putVarLong].
    private void putVarLong(long value) {
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            buffer.put((byte) (rest | 0x80));
            rest >>>= 7;
        }
        buffer.put((byte) rest);
    }

    private void reserve(int count) {
        if (buffer.remaining() < count) {
            int needed = Math.addExact(buffer.position(), count);
            int capacity =
                    needed <= BUFFER_BYTES_KEPT
                            ? 2 * Integer.highestOneBit(needed - 1)
                            : (int) Math.min(Integer.MAX_VALUE, needed * 5L / 4);
            buffer = ByteBuffer.allocateDirect(capacity).put(buffer.flip());
        }
    }
}
