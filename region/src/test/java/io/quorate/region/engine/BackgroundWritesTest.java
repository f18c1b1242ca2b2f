package io.quorate.region.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.raftstore.internal.DiskWriteLimiter;
import io.quorate.region.api.BulkLoad;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.SstFormat;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.testing.SlowSyncs;
import io.quorate.sim.SimWorld;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A real engine under a limiter whose time is simulated.
class BackgroundWritesTest {
    private static final int VALUE_BYTES = 1_000;

    @TempDir private Path directory;

    private final SimWorld world = new SimWorld(1);
    private final DiskWriteLimiter limiter = new DiskWriteLimiter(world.env());
    private final Random random = new Random(1);
    private RocksEngine engine;

    @BeforeEach
    void open() {
        engine = RocksEngine.open(directory, 64 << 20);
        engine.limitWritesBy(limiter);
    }

    @AfterEach
    void close() {
        engine.close();
        world.close();
    }

    @Test
    void everyByteOfEveryFilePassesTheLimiter() {
        loadSnapshot(0, 3_000);
        assertThat(ingestedBytes()).isEqualTo(storedBytes()).isGreaterThan(6_000_000);

        for (Family family : List.of(Family.DEFAULT, Family.LOCK, Family.WRITE)) {
            engine.sstFormat().ingest(family, file(family, 10_000, 1_000));
        }
        assertThat(ingestedBytes()).isEqualTo(storedBytes()).isGreaterThan(9_000_000);

        // So small a snapshot goes through a memtable.
        loadSnapshot(20_000, 100);
        engine.flush();
        assertThat(engine.compactedBytes()).isGreaterThan(200_000);
        assertThat(ingestedBytes() + engine.compactedBytes()).isEqualTo(storedBytes());
    }

    @Test
    void aSnapshotIsWrittenAtItsRate() {
        assertThat(secondsOf(() -> loadSnapshot(0, 2_000))).isZero();
        SlowSyncs.throttle(world, limiter);
        long before = ingestedBytes();

        double seconds = secondsOf(() -> loadSnapshot(10_000, 8_000));

        double due = (double) (ingestedBytes() - before) / SlowSyncs.BYTES_PER_SECOND;
        assertThat(seconds).isBetween(due - 0.11, due);
    }

    @Test
    void applyingAFileNeverWaitsButTheNextBulkWriteDoes() {
        SlowSyncs.throttle(world, limiter);
        ByteSlice file = file(Family.WRITE, 0, 4_000);

        assertThat(
                        secondsOf(() -> {
                            engine.sstFormat().ingest(Family.DEFAULT, file);
                            engine.sstFormat().ingest(Family.WRITE, file);
                        }))
                .isZero();

        double due = 2.0 * file.length() / SlowSyncs.BYTES_PER_SECOND;
        assertThat(secondsOf(limiter.bulk()::await)).isBetween(due - 0.11, due);
    }

    @Test
    void rocksDbGetsItsShareExceptWhileRequestsWaitForAFlush() {
        long unlimited = jobRate();
        throttleEngine();
        long limited = jobRate();
        assertThat(limited).isBetween(SlowSyncs.BYTES_PER_SECOND, 64L << 20);

        engine.withoutWriteLimit(() -> assertThat(jobRate()).isEqualTo(unlimited));
        assertThat(jobRate()).isEqualTo(limited);

        engine.stopWaiting();
        assertThat(jobRate()).isEqualTo(unlimited);
    }

    /// RocksDB blocks all writes during this flush. At the rate that is set here it would take days.
    @Test
    void theFlushThatAFileForcesIsNotLimited() {
        throttleEngine();
        engine.backgroundWrites().jobs().setBytesPerSecond(1);
        EngineBatch batch = new EngineBatch();
        for (int i = 0; i < 1_000; i++) {
            batch.put(Family.WRITE, key(i), value());
        }
        batch.put(Family.WRITE, key(0), ByteSlice.utf8("old"));
        engine.write(batch);

        engine.sstFormat().ingest(Family.WRITE, file(Family.WRITE, 0, 10));

        assertThat(engine.compactedBytes()).isGreaterThan(1_000_000);
        assertThat(engine.get(Family.WRITE, key(0)))
                .isNotNull()
                .isNotEqualTo(ByteSlice.utf8("old"));
        assertThat(engine.backgroundWrites().isLimited()).isTrue();
        assertThat(directory.resolve("ingest")).isEmptyDirectory();
    }

    private void throttleEngine() {
        SlowSyncs.throttle(world, limiter);
        limiter.endRound(new DiskWriteLimiter.EngineWrites(0, 0, 0));
        world.runFor(Duration.ofMillis(250));
        engine.adjustWriteRate(0);
    }

    private long jobRate() {
        return engine.backgroundWrites().jobs().getBytesPerSecond();
    }

    private double secondsOf(Runnable work) {
        return world.call(
                world.env(),
                () -> {
                    long began = world.nowNanos();
                    work.run();
                    // The simulator lets a step take microseconds.
                    long millis = (world.nowNanos() - began) / 1_000_000;
                    return (double) millis / 1_000;
                });
    }

    private long ingestedBytes() {
        return world.env().metrics().value("quorate_raftstore_ingested_bytes_total");
    }

    private long storedBytes() {
        return Arrays.stream(directory.toFile().listFiles((_, name) -> name.endsWith(".sst")))
                .mapToLong(File::length)
                .sum();
    }

    private void loadSnapshot(int first, int keys) {
        try (BulkLoad load = engine.bulkLoad()) {
            for (Family family : List.of(Family.DEFAULT, Family.WRITE)) {
                for (int i = first; i < first + keys; i++) {
                    load.put(family, key(i), value());
                }
            }
            load.finish();
        }
    }

    private ByteSlice file(Family family, int first, int keys) {
        try (SstFormat.Writer writer = engine.sstFormat().newWriter(family)) {
            for (int i = first; i < first + keys; i++) {
                writer.put(key(i), value());
            }
            return writer.finish();
        }
    }

    private static ByteSlice key(int number) {
        return ByteSlice.utf8("k%06d".formatted(number));
    }

    private ByteSlice value() {
        byte[] bytes = new byte[VALUE_BYTES];
        random.nextBytes(bytes);
        return ByteSlice.wrap(bytes);
    }
}
