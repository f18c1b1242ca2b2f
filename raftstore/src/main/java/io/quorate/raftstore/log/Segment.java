package io.quorate.raftstore.log;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Disk.DiskFile;
import io.quorate.raftstore.log.LogFormat.SegmentHeader;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One file of the log. Written by the log writer; read by any thread.
final class Segment implements Closeable {
    private static final Logger log = LoggerFactory.getLogger(Segment.class);

    /// Zeros are written in pieces of this size. Linux caches each piece as one folio, and counts all of it as dirty whenever a record
    /// is written into it.
    static final int ZEROS_BYTES = 16 << 10;

    private static final int PAGE_BYTES = 4 << 10;

    private final SegmentHeader header;
    private final DiskFile file;

    /// Where the next record goes.
    private int end;

    /// Up to where the file was filled, with records and then zeros. Read by the metrics.
    private volatile int filled;

    Segment(SegmentHeader header, DiskFile file, int end, int filled) {
        this.header = header;
        this.file = file;
        this.end = end;
        this.filled = filled;
    }

    long sequence() {
        return header.sequence();
    }

    /// What all its records carry.
    long salt() {
        return header.salt();
    }

    /// Whether records may be added; not to what an older version began, or what is damaged.
    boolean isOpen() {
        return header.isOpen();
    }

    int end() {
        return end;
    }

    int filled() {
        return filled;
    }

    boolean hasRecords() {
        return end > LogFormat.SEGMENT_HEADER_BYTES;
    }

    /// Makes sure that so many bytes can be written at the end without asking the disk for room.
    /// Answers false, with nothing harmed, if it has none.
    boolean reserve(long bytes, int extentBytes) {
        long needed = end + bytes;
        return needed <= filled
                || (needed + extentBytes <= Integer.MAX_VALUE
                        && (fillTo((int) needed + extentBytes) || needed <= filled));
    }

    /// How many zeros should follow the next record. The first write into a page covers all of it, or the kernel would read the
    /// page from the disk unless it is cached.
    int paddingAfter(int recordBytes) {
        long recordEnd = (long) end + recordBytes;
        long pageEnd = Math.ceilDiv(recordEnd, PAGE_BYTES) * PAGE_BYTES;
        return pageEnd - PAGE_BYTES < end ? 0 : (int) (Math.min(pageEnd, filled) - recordEnd);
    }

    /// Writes a record at the end, for which there is room, without syncing; returns where it begins.
    ///
    /// @param record with its [padding][#paddingAfter], which the next records overwrite
    int append(ByteBuffer record, int recordBytes) throws IOException {
        int start = end;
        int recordEnd = Math.addExact(start, recordBytes);
        Check.that(recordEnd <= filled, "room is reserved before it is written to");
        file.write(record, start);
        end = LogFormat.align(recordEnd);
        return start;
    }

    /// Fills the next extent with zeros if little is left of the last one. For an idle moment: the
    /// next append then need not. Answers false if the disk has no room.
    boolean fillAhead(int extentBytes, int segmentBytes) {
        return filled - end >= extentBytes / 2
                || filled >= segmentBytes
                || fillTo(Math.addExact(filled, extentBytes));
    }

    /// Overwrites what looks like a record behind the last one: left there, it might one day seem to
    /// follow a new record of the same length.
    void crossOut(int offset) throws IOException {
        file.write(ByteBuffer.allocate(LogFormat.RECORD_HEADER_BYTES), offset);
    }

    /// Writes what is there already, and waits for the disk.
    void touch() throws IOException {
        file.write(ByteBuffer.allocate(8), LogFormat.SEGMENT_HEADER_BYTES - 8);
        file.sync();
    }

    void sync() throws IOException {
        file.sync();
    }

    ByteSlice read(int offset, int length) throws IOException {
        byte[] bytes = new byte[length];
        int count = file.read(ByteBuffer.wrap(bytes), offset);
        if (count != length) {
            throw new EOFException("an entry lies beyond the end of segment " + sequence());
        }
        return ByteSlice.wrap(bytes);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    /// An error here is taken for a full disk: nothing was promised of what lies behind the end.
    private boolean fillTo(int target) {
        int at = filled;
        ByteBuffer zeros = ByteBuffer.allocateDirect(Math.min(ZEROS_BYTES, target - at));
        while (at < target) {
            zeros.clear().limit(Math.min(zeros.capacity(), target - at));
            int count = zeros.remaining();
            try {
                file.write(zeros, at);
            } catch (IOException e) {
                log.debug("no room segment={} offset={} why={}", sequence(), at, e.toString());
                return false;
            }
            at += count;
            filled = at;
        }
        return true;
    }
}
