package io.quorate.region.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.region.StorageEngines;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.api.StorageEngine.Health;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDBException;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class EngineFailureTest {
    private static final ByteSlice KEY = ByteSlice.utf8("key");
    @TempDir private Path directory;

    @Test
    void corruptMetadataIsNotTakenForALock() throws IOException {
        writeAndFlip(-200);
        assertCorrupt(() -> open().close());
    }

    @Test
    void corruptionFoundByAReadIsFatal() throws IOException {
        writeAndFlip(100);
        try (RocksEngine engine = open()) {
            assertCorrupt(() -> engine.get(Family.WRITE, KEY));
            assertCorrupt(engine::health);
        }
    }

    @Test
    void aBatchedReadDoesNotTakeCorruptionForAbsence() throws IOException {
        writeAndFlip(100);
        try (RocksEngine engine = open();
                EngineSnapshot snapshot = engine.snapshot()) {
            assertCorrupt(() ->
                    snapshot.getAll(
                            Family.WRITE, List.of(ByteSlice.utf8("a"), KEY, ByteSlice.utf8("z"))));
        }
    }

    @Test
    void corruptionFoundByACompactionIsFatal() throws IOException {
        writeAndFlip(100);
        try (RocksEngine engine = open()) {
            write(engine);
            assertThat(engine.health()).isEqualTo(Health.OK);
            try (CompactRangeOptions options =
                    new CompactRangeOptions()
                            .setBottommostLevelCompaction(BottommostLevelCompaction.kForce)) {
                assertThatThrownBy(() ->
                                engine.db()
                                        .compactRange(
                                                engine.handle(ColumnFamily.WRITE),
                                                null,
                                                null,
                                                options))
                        .isInstanceOf(RocksDBException.class);
            }
            assertCorrupt(engine::health);
        }
    }

    @Test
    void corruptDataIsSetAsideAndIntactDataIsNot(@TempDir Path parent) throws IOException {
        directory = parent.resolve("kv");
        writeAndFlip(100);
        assertThat(StorageEngines.setAsideIfCorrupt(directory)).as("nobody noticed yet").isFalse();
        try (RocksEngine engine = open()) {
            assertCorrupt(() -> engine.get(Family.WRITE, KEY));
        }

        assertThat(StorageEngines.setAsideIfCorrupt(directory)).isTrue();

        assertThat(parent.resolve("kv.corrupt-1")).isDirectoryContaining("glob:**.sst");
        try (RocksEngine engine = open()) {
            assertThat(engine.get(Family.WRITE, KEY)).isNull();
        }
        assertThat(StorageEngines.setAsideIfCorrupt(directory)).as("at later starts too").isTrue();
        assertThat(parent.resolve("kv.corrupt-2")).doesNotExist();
    }

    /// Splits, merges and snapshots flush memtables that hold next to nothing.
    @ParameterizedTest
    @CsvSource({"2, 100, OK", "4, 100, STALLED", "1, 9000000, OK", "2, 9000000, STALLED"})
    void aWriteStallIsReportedWhileItLasts(int memtables, int bytes, Health expected)
            throws RocksDBException {
        try (RocksEngine engine = RocksEngine.open(directory, 64 << 20);
                FlushOptions later =
                        new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true)) {
            engine.db().pauseBackgroundWork();
            for (int memtable = 0; memtable < memtables; memtable++) {
                EngineBatch batch = new EngineBatch();
                batch.put(Family.WRITE, KEY, ByteSlice.wrap(new byte[bytes]));
                engine.write(batch);
                engine.db().flush(later, engine.handle(ColumnFamily.WRITE));
            }
            Health paused = engine.health();
            long blocked = engine.db().getLongProperty("rocksdb.is-write-stopped");
            engine.db().continueBackgroundWork();
            engine.flush();
            assertThat(paused).isEqualTo(expected);
            assertThat(blocked).as("what is in the log can still be applied").isZero();
            assertThat(engine.health()).isEqualTo(Health.OK);
        }
    }

    private static void assertCorrupt(ThrowingCallable action) {
        assertThatThrownBy(action)
                .isInstanceOfSatisfying(
                        QuorateException.class,
                        error -> {
                            assertThat(error.code()).isEqualTo(ErrorCode.DATA_CORRUPTED);
                            assertThat(error.hint()).contains("rebuilt from the other nodes");
                        });
    }

    private RocksEngine open() {
        return RocksEngine.open(directory, 8 << 20);
    }

    private static void write(RocksEngine engine) {
        byte[] value = new byte[10_000];
        new Random(1).nextBytes(value);
        EngineBatch batch = new EngineBatch();
        batch.put(Family.WRITE, KEY, ByteSlice.wrap(value));
        engine.write(batch);
    }

    /// A negative offset counts from the end of the SST.
    private void writeAndFlip(int offset) throws IOException {
        try (RocksEngine engine = open()) {
            write(engine);
        }
        try (Stream<Path> files = Files.list(directory)) {
            Path sst =
                    files.filter(file -> file.toString().endsWith(".sst"))
                            .findFirst()
                            .orElseThrow();
            byte[] bytes = Files.readAllBytes(sst);
            bytes[Math.floorMod(offset, bytes.length)] ^= 1;
            Files.write(sst, bytes);
        }
    }
}
