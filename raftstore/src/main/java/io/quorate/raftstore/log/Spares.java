package io.quorate.raftstore.log;

import io.quorate.common.env.Disk;
import io.quorate.common.env.Disk.DiskFile;
import io.quorate.common.env.Env;
import io.quorate.raftstore.log.LogFormat.SegmentHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Files that stand ready to become the next segments. They are the log's reserve: on a full disk there
/// is still room for what must be written before anything can be deleted.
///
/// Purged segments become spares again. Writing over what was written before costs a disk half of what
/// zeros and then data do, and a sync changes no file size.
final class Spares {
    private static final Logger log = LoggerFactory.getLogger(Spares.class);
    private static final int COUNT = 2;

    private final Env env;
    private final Disk disk;
    private final LogConfig config;
    private final boolean[] ready = new boolean[COUNT];

    /// Whether none is larger than a new one.
    private boolean isTrimmed;

    Spares(Env env, Disk disk, LogConfig config) throws IOException {
        this.env = env;
        this.disk = disk;
        this.config = config;
        for (int place = 0; place < COUNT; place++) {
            ready[place] = disk.exists(path(place)) && isWhole(path(place));
        }
    }

    /// Makes what is missing. Answers false if the disk has no room for it.
    boolean complete() throws IOException {
        for (int place = 0; place < COUNT; place++) {
            ready[place] = ready[place] || make(path(place));
            if (!ready[place]) {
                return false;
            }
        }
        return true;
    }

    /// Takes in the file of a segment that is not needed any more. Answers false if there are enough.
    boolean takeIn(long sequence) throws IOException {
        for (int place = 0; place < COUNT; place++) {
            if (!ready[place]) {
                disk.rename(LogFormat.path(sequence), path(place));
                ready[place] = true;
                isTrimmed = false;
                return true;
            }
        }
        return false;
    }

    /// Cuts those that were segments down to the size of new ones.
    void trim() throws IOException {
        for (int place = 0; place < COUNT && !isTrimmed; place++) {
            if (ready[place]) {
                try (DiskFile file = disk.open(path(place))) {
                    file.truncate(wholeBytes());
                    file.sync();
                }
            }
        }
        isTrimmed = true;
    }

    /// Begins a segment. Its header is durable before the file gets its name, so the existence of a
    /// segment alone tells that whatever came before it was. Null if there is neither spare nor room.
    @Nullable Segment begin(long sequence, long firstLsn) throws IOException {
        int place = 0;
        while (place < COUNT - 1 && !ready[place]) {
            place++;
        }
        if (!ready[place] && !make(path(place))) {
            return null;
        }
        ready[place] = false;
        DiskFile file = disk.open(path(place));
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
        file.sync();
        disk.rename(path(place), LogFormat.path(sequence));
        disk.syncDirectory(LogFormat.DIRECTORY);
        return new Segment(header, file, LogFormat.SEGMENT_HEADER_BYTES, bytes);
    }

    private static String path(int place) {
        return LogFormat.DIRECTORY + "/spare-" + place;
    }

    private int wholeBytes() {
        return LogFormat.SEGMENT_HEADER_BYTES + config.extentBytes();
    }

    private boolean isWhole(String path) throws IOException {
        try (DiskFile file = disk.open(path)) {
            return file.size() >= wholeBytes();
        }
    }

    /// An error before the sync is taken for a full disk: nothing depends on the file yet.
    private boolean make(String path) throws IOException {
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
        return true;
    }
}
