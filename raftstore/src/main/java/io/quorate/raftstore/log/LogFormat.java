package io.quorate.raftstore.log;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The bytes of a segment, as described in `docs/internals/storage-format.md`. All numbers are
/// big-endian.
final class LogFormat {
    static final String DIRECTORY = "raft";
    static final String SUFFIX = ".log";

    /// No release wrote an older version.
    static final int VERSION = 4;

    /// `QRAFTLOG`.
    static final long SEGMENT_MAGIC = 0x51524146544c4f47L;

    /// Records begin here: a write to the first of them cannot damage the header's sector.
    static final int SEGMENT_HEADER_BYTES = 4096;

    private static final int SEGMENT_HEADER_USED_BYTES = 8 + 1 + 8 + 4 + 8 + 8 + 8 + 4;

    /// `QREC`.
    static final int RECORD_MAGIC = 0x51524543;

    static final int RECORD_HEADER_BYTES = 4 + 4 + 8 + 8 + 8 + 4;
    static final int RECORD_TRAILER_BYTES = 4;
    static final int RECORD_ALIGNMENT_BYTES = 8;

    static final byte ITEM_ENTRIES = 1;
    static final byte ITEM_HARD_STATE = 2;
    static final byte ITEM_COMPACT = 3;
    static final byte ITEM_SNAPSHOT_BEGIN = 4;
    static final byte ITEM_SNAPSHOT_END = 5;
    static final byte ITEM_DESTROY = 6;
    static final byte ITEM_TOMBSTONE = 7;
    static final byte ITEM_INDEX = 8;
    static final byte ITEM_QUARANTINE = 9;
    static final byte ITEM_RECENT = 10;

    private LogFormat() {}

    /// The head of a segment file. `firstLsn` numbers its first record; every record of older
    /// segments was durable when this was written. `salt` is in all its records: whatever else looks
    /// like one, in an entry's data or left over from an earlier use of the file, is none. The file had
    /// `bytes` at least when this was written, and has since: a shorter one was damaged.
    record SegmentHeader(
            int version,
            long clusterId,
            int node,
            long sequence,
            long firstLsn,
            long salt,
            int bytes) {
        /// The same, but nothing is added to the segment any more.
        SegmentHeader closed() {
            return new SegmentHeader(0, clusterId, node, sequence, firstLsn, salt, bytes);
        }

        /// Whether records may be added to the segment.
        boolean isOpen() {
            return version == VERSION;
        }
    }

    /// The head of a record: its payload's length, its number, the last number known to be durable
    /// when it was written, and its segment's salt.
    record RecordHeader(int payloadBytes, long lsn, long durableLsn, long salt) {
        int totalBytes() {
            return RECORD_HEADER_BYTES + payloadBytes + RECORD_TRAILER_BYTES;
        }
    }

    static String path(long sequence) {
        return DIRECTORY + "/" + String.format("%016x", sequence) + SUFFIX;
    }

    /// Which segment a file of that name is.
    static long sequence(String fileName) {
        return Long.parseLong(fileName, 0, fileName.length() - SUFFIX.length(), 16);
    }

    static ByteBuffer encode(SegmentHeader header) {
        ByteBuffer out = ByteBuffer.allocate(SEGMENT_HEADER_BYTES);
        out.putLong(SEGMENT_MAGIC)
                .put((byte) header.version)
                .putLong(header.clusterId)
                .putInt(header.node)
                .putLong(header.sequence)
                .putLong(header.firstLsn)
                .putLong(header.salt)
                .putInt(header.bytes);
        out.putInt(checksum(out, 0, SEGMENT_HEADER_USED_BYTES));
        return out.rewind();
    }

    /// Null if these are not the bytes of a header. Of a newer version only the version is right. Later versions keep the
    /// checksum in its place, so that a corrupt version byte is not taken for one of them.
    static @Nullable SegmentHeader decodeSegmentHeader(ByteBuffer in) {
        if (in.limit() < SEGMENT_HEADER_BYTES || in.getLong(0) != SEGMENT_MAGIC) {
            return null;
        }
        if (in.getInt(SEGMENT_HEADER_USED_BYTES) != checksum(in, 0, SEGMENT_HEADER_USED_BYTES)) {
            return null;
        }
        return new SegmentHeader(
                in.get(8) & 0xff,
                in.getLong(9),
                in.getInt(17),
                in.getLong(21),
                in.getLong(29),
                in.getLong(37),
                in.getInt(45));
    }

    static void encode(RecordHeader header, ByteBuffer out, int at) {
        out.putInt(at, RECORD_MAGIC)
                .putInt(at + 4, header.payloadBytes)
                .putLong(at + 8, header.lsn)
                .putLong(at + 16, header.durableLsn)
                .putLong(at + 24, header.salt);
        out.putInt(at + 32, checksum(out, at, 32));
    }

    /// Null if no record begins at `at`.
    static @Nullable RecordHeader decodeRecordHeader(ByteBuffer in, int at) {
        if (in.limit() - at < RECORD_HEADER_BYTES || in.getInt(at) != RECORD_MAGIC) {
            return null;
        }
        if (in.getInt(at + 32) != checksum(in, at, 32) || in.getInt(at + 4) < 0) {
            return null;
        }
        return new RecordHeader(
                in.getInt(at + 4), in.getLong(at + 8), in.getLong(at + 16), in.getLong(at + 24));
    }

    static int align(int position) {
        return (position + RECORD_ALIGNMENT_BYTES - 1) & -RECORD_ALIGNMENT_BYTES;
    }

    /// CRC32C of part of a buffer, whose position and limit stay.
    static int checksum(ByteBuffer bytes, int from, int count) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(from, count));
        return (int) crc.getValue();
    }
}
