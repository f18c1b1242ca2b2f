package io.quorate.raftstore.log;

import io.quorate.common.env.Disk;
import io.quorate.common.env.Disk.DiskFile;
import io.quorate.common.env.Env;
import io.quorate.raftstore.log.LogFormat.SegmentHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Files that stand ready to become the next segments. They are the log's reserve: on a full disk there
/// is still room for what must be written before anything can be deleted.
///
/// Purged segments become spares again. Writing over what was written before costs a disk half of what
/// zeros and then data do, and a sync changes no file size. Space that is not reused is released in small steps:
/// on a file system that discards freed blocks, deleting a few segments at once stalls all syncs for a second.
final class Spares {
    private static final Logger log = LoggerFactory.getLogger(Spares.class);
    private static final int COUNT_MIN = 2;
    private static final String PREFIX = "spare-";

    private final Env env;
    private final Disk disk;
    private final LogConfig config;

    /// The size of each spare, by its path.
    private final Map<String, Long> sizes = new TreeMap<>();

    Spares(Env env, Disk disk, LogConfig config) throws IOException {
        this.env = env;
        this.disk = disk;
        this.config = config;
        for (String name : disk.list(LogFormat.DIRECTORY)) {
            if (name.startsWith(PREFIX)) {
                String path = LogFormat.DIRECTORY + "/" + name;
                try (DiskFile file = disk.open(path)) {
                    if (file.size() >= wholeBytes()) {
                        sizes.put(path, file.size());
                    }
                }
            }
        }
    }

    /// Makes what is missing. Answers false if the disk has no room for it.
    boolean complete() throws IOException {
        while (sizes.size() < COUNT_MIN) {
            if (!make()) {
                return false;
            }
        }
        return true;
    }

    /// Takes over the closed file of a purged segment, or deletes it if its size is unusual.
    void takeIn(Segment segment) throws IOException {
        long bytes = segment.filled();
        if (bytes < wholeBytes() || bytes > config.segmentBytes() + config.extentBytes()) {
            disk.delete(LogFormat.path(segment.sequence()));
        } else {
            String path = unusedPath();
            disk.rename(LogFormat.path(segment.sequence()), path);
            sizes.put(path, bytes);
        }
    }

    /// Whether the spares take more space than the reserve needs.
    boolean hasSurplus() {
        return sizes.size() > COUNT_MIN
                || (!sizes.isEmpty() && Collections.max(sizes.values()) > wholeBytes());
    }

    /// Releases about so many bytes of the [surplus][#hasSurplus], from one file.
    void shrink(long bytes) throws IOException {
        boolean isExtra = sizes.size() > COUNT_MIN;
        Map.Entry<String, Long> spare =
                isExtra
                        ? Collections.min(sizes.entrySet(), Map.Entry.comparingByValue())
                        : largest();
        String path = spare.getKey();
        long left = spare.getValue() - bytes;
        if (isExtra && left < wholeBytes()) {
            disk.delete(path);
            sizes.remove(path);
            return;
        }
        try (DiskFile file = disk.open(path)) {
            file.truncate(Math.max(left, wholeBytes()));
            file.sync();
            sizes.put(path, file.size());
        }
    }

    /// Begins a segment. Its header is durable before the file gets its name, so the existence of a
    /// segment alone tells that whatever came before it was. Null if there is neither spare nor room.
    @Nullable Segment begin(long sequence, long firstLsn) throws IOException {
        if (sizes.isEmpty() && !make()) {
            return null;
        }
        String path = largest().getKey();
        sizes.remove(path);
        DiskFile file = disk.open(path);
        int bytes = Math.toIntExact(file.size());
        SegmentHeader header =
                new SegmentHeader(
                        LogFormat.VERSION,
                        config.clusterId(),
                        env.node().value(),
                        sequence,
                        firstLsn,
                        env.random().nextLong(),
                        bytes);
        file.write(LogFormat.encode(header), 0);
        // If the header is damaged, recovery takes the salt from the first record.
        file.write(
                ByteBuffer.allocate(LogFormat.RECORD_HEADER_BYTES), LogFormat.SEGMENT_HEADER_BYTES);
        file.sync();
        disk.rename(path, LogFormat.path(sequence));
        disk.syncDirectory(LogFormat.DIRECTORY);
        return new Segment(header, file, LogFormat.SEGMENT_HEADER_BYTES, bytes);
    }

    private Map.Entry<String, Long> largest() {
        return Collections.max(sizes.entrySet(), Map.Entry.comparingByValue());
    }

    private String unusedPath() {
        for (int number = 0; ; number++) {
            String path = LogFormat.DIRECTORY + "/" + PREFIX + number;
            if (!sizes.containsKey(path)) {
                return path;
            }
        }
    }

    private int wholeBytes() {
        return LogFormat.SEGMENT_HEADER_BYTES + config.extentBytes();
    }

    /// An error before the sync is taken for a full disk: nothing depends on the file yet.
    private boolean make() throws IOException {
        String path = unusedPath();
        try (DiskFile file = disk.open(path)) {
            int end = wholeBytes();
            ByteBuffer zeros = ByteBuffer.allocateDirect(Math.min(Segment.ZEROS_BYTES, end));
            for (int at = 0; at < end; at += zeros.limit()) {
                zeros.clear().limit(Math.min(zeros.capacity(), end - at));
                try {
                    file.write(zeros, at);
                } catch (IOException e) {
                    log.debug("no room file={} offset={} why={}", path, at, e.toString());
                    disk.delete(path);
                    return false;
                }
            }
            file.sync();
        }
        disk.syncDirectory(LogFormat.DIRECTORY);
        sizes.put(path, (long) wholeBytes());
        return true;
    }
}
