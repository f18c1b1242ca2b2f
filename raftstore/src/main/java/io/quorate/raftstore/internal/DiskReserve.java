package io.quorate.raftstore.internal;

import io.quorate.common.env.Disk;
import io.quorate.common.env.Disk.DiskFile;
import io.quorate.common.env.Env;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps disk space for the writes that let a store go on reading and free space: timestamps, leases, the catalog, the ends
/// of transactions, flushes and compactions.
///
/// The reserve R is 1/16 of the disk, at most 256 MiB. A ballast file holds it against other users of the disk, and shrinks
/// as the store needs room. *Available* is the free space and the ballast, less what the store has yet to flush.
///
/// | Available | State | The store |
/// |---|---|---|
/// | below 2 R | [low][#isLow] | takes no new data from clients, and hands its leaders over |
/// | below R / 4 | [exhausted][#isExhausted] | takes entries only for the oracle |
///
/// One thread calls [#update]; any thread may ask.
public final class DiskReserve {
    private static final Logger log = LoggerFactory.getLogger(DiskReserve.class);
    private static final String BALLAST = "reserve";
    private static final long RESERVE_BYTES_MAX = 256L << 20;
    private static final int DISK_SHARE = 16;

    /// With so many reserves available, no ballast is written; with twice as many, it is deleted.
    private static final int AMPLE_RESERVES = 16;

    /// The ballast never grows into the last so many free reserves. Other nodes may share the disk, and cannot count it.
    private static final int FREE_RESERVES_MIN = 3;

    private static final int BLOCK_BYTES = 1 << 20;
    private static final int BLOCKS_PER_UPDATE = 32;

    /// More than any disk, and safe to add to.
    private static final long UNLIMITED = Long.MAX_VALUE / 4;

    private final Disk disk;
    private final BooleanSupplier isLogFull;
    private final LongSupplier loggedBytes;
    private final Runnable onChange;
    private final AtomicLong admittedBytes = new AtomicLong();
    private volatile Reading reading = new Reading(0, UNLIMITED, 0, 0, false, false);
    private volatile long ballastBytes;

    /// What the storage engine needs of the disk.
    ///
    /// @param unflushedBytes what its next flush writes, at most
    /// @param isStopped whether it has run out of space
    /// @param hasGarbage whether it has deleted data to compact away, which takes room first
    public record Demand(long unflushedBytes, boolean isStopped, boolean hasGarbage) {}

    /// @param loggedBytes the log's count at that time
    /// @param admittedBytes likewise
    private record Reading(
            long reserveBytes,
            long availableBytes,
            long loggedBytes,
            long admittedBytes,
            boolean isLow,
            boolean isEngineStopped) {}

    /// Frees part of the ballast if the store would not have the room to open.
    ///
    /// @param loggedBytes counts what is written to the log
    /// @param onChange called when the disk becomes low, or has room again
    public DiskReserve(
            Env env, BooleanSupplier isLogFull, LongSupplier loggedBytes, Runnable onChange) {
        disk = env.disk();
        this.isLogFull = isLogFull;
        this.loggedBytes = loggedBytes;
        this.onChange = onChange;
        if (disk.exists(BALLAST)) {
            try (DiskFile file = disk.open(BALLAST)) {
                ballastBytes = file.size();
            } catch (IOException e) {
                log.warn("the disk reserve cannot be read why={}", e.toString());
            }
            keepWorkingRoom(reserveBytes(), freeBytes());
        }
        env.metrics().gauge("quorate_raftstore_disk_reserve_bytes", () -> ballastBytes);
        env.metrics().gauge("quorate_raftstore_disk_full", () -> isLow() ? 1 : 0);
    }

    /// Whether only the reserve is left.
    public boolean isLow() {
        Reading last = reading;
        return last.isLow() || available(last) < 2 * last.reserveBytes() || isExhausted();
    }

    /// Whether the reserve is used up too.
    public boolean isExhausted() {
        Reading last = reading;
        return last.isEngineStopped()
                || available(last) < last.reserveBytes() / 4
                || isLogFull.getAsBoolean();
    }

    /// Whether a follower may add so many bytes to its log, which then count as written. A leader sends a follower that
    /// lags many megabytes at once.
    public boolean admit(long bytes) {
        Reading last = reading;
        if (isExhausted() || available(last) - 2 * bytes < last.reserveBytes() / 4) {
            return false;
        }
        admittedBytes.addAndGet(bytes);
        return true;
    }

    /// Whether a snapshot of which so much has arrived can be installed, which copies it. A store that is low takes small
    /// ones: that is how a replica that fell behind learns that its tables were dropped.
    public boolean hasRoomForSnapshot(long bytes) {
        Reading last = reading;
        long neededBytes = bytes + last.reserveBytes() / 8;
        return isLow()
                ? bytes <= last.reserveBytes() / 16 && available(last) >= neededBytes
                : freeBytes() >= neededBytes;
    }

    /// Measures the disk and adjusts the ballast. Several times a second.
    public void update(Demand engine) {
        long logged = loggedBytes.getAsLong();
        long admitted = admittedBytes.get();
        long reserve = reserveBytes();
        long free = freeBytes() - engine.unflushedBytes();
        long available = free + ballastBytes;
        boolean wasLow = reading.isLow();
        boolean isLow = engine.isStopped() || available < 2 * reserve + (wasLow ? reserve / 4 : 0);
        reading = new Reading(reserve, available, logged, admitted, isLow, engine.isStopped());
        if (engine.isStopped() || (isLow && engine.hasGarbage())) {
            shrinkBallast(0);
        } else if (isLow || isLogFull.getAsBoolean()) {
            keepWorkingRoom(reserve, free);
        } else if (available > 2 * AMPLE_RESERVES * reserve) {
            shrinkBallast(0);
        } else if (available < AMPLE_RESERVES * reserve) {
            growBallast(Math.min(reserve, available - FREE_RESERVES_MIN * reserve));
        }
        if (isLow != wasLow) {
            if (isLow) {
                log.error(
                        "disk full: only the reserve is left available_bytes={} needed_bytes={}",
                        available,
                        2 * reserve + reserve / 4);
            } else {
                log.warn("disk has room again available_bytes={}", available);
            }
            onChange.run();
        }
    }

    /// What was logged since the reading takes room twice: in the log and in the engine.
    private long available(Reading last) {
        long logged = loggedBytes.getAsLong() - last.loggedBytes();
        long admitted = admittedBytes.get() - last.admittedBytes();
        return last.availableBytes() - 2 * Math.max(logged, admitted);
    }

    private long reserveBytes() {
        return Math.min(RESERVE_BYTES_MAX, disk.totalBytes() / DISK_SHARE);
    }

    private long freeBytes() {
        return Math.min(UNLIMITED, disk.freeBytes());
    }

    /// Frees the ballast in steps, since whatever filled the disk may take what is freed.
    private void keepWorkingRoom(long reserve, long free) {
        if (free < reserve / 8) {
            shrinkBallast(Math.max(0, ballastBytes + free - reserve / 4));
        } else if (isLogFull.getAsBoolean()) {
            shrinkBallast(Math.max(0, ballastBytes - reserve / 4));
        }
    }

    private void shrinkBallast(long bytes) {
        if (bytes >= ballastBytes) {
            return;
        }
        try {
            if (bytes == 0) {
                disk.delete(BALLAST);
            } else {
                try (DiskFile file = disk.open(BALLAST)) {
                    file.truncate(bytes);
                }
            }
            ballastBytes = bytes;
        } catch (IOException e) {
            log.warn("the disk reserve cannot be freed why={}", e.toString());
        }
    }

    /// The bytes are random, because some file systems compress. They need no sync.
    private void growBallast(long bytes) {
        if (bytes <= ballastBytes) {
            return;
        }
        byte[] block = new byte[(int) Math.min(BLOCK_BYTES, bytes)];
        SplittableRandom random = new SplittableRandom(ballastBytes);
        try (DiskFile file = disk.open(BALLAST)) {
            long size = file.size();
            for (int blocks = 0; blocks < BLOCKS_PER_UPDATE && size < bytes; blocks++) {
                int length = (int) Math.min(block.length, bytes - size);
                random.nextBytes(block);
                file.write(ByteBuffer.wrap(block, 0, length), size);
                size += length;
                ballastBytes = size;
            }
            ballastBytes = size;
        } catch (IOException e) {
            log.warn("the disk reserve cannot be written why={}", e.toString());
        }
    }
}
