package io.quorate.region.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.EngineSnapshot;
import io.quorate.region.api.SstFormat;
import io.quorate.region.api.StorageEngine.Family;
import java.nio.ByteOrder;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RocksSstsTest {
    private static final int KEYS = 1_000;

    @TempDir private Path directory;

    @Test
    void aFileOfOneEngineIsDurableInAnotherAndMayBeIngestedTwice() {
        ByteSlice file;
        try (RocksEngine leader = open("leader")) {
            file = file(leader, 0, KEYS);
            assertThat(leader.get(Family.WRITE, key(0))).isNull();
        }
        try (RocksEngine follower = open("follower");
                EngineSnapshot before = follower.snapshot()) {
            follower.sstFormat().ingest(Family.WRITE, file);
            assertThat(before.get(Family.WRITE, key(0))).isNull();
            assertThat(follower.persisted(Family.WRITE, key(0))).isEqualTo(value(0));
        }
        try (RocksEngine follower = open("follower")) {
            follower.sstFormat().ingest(Family.WRITE, file);
            assertHolds(follower, KEYS);
            assertThat(directory.resolve("follower/ingest")).isEmptyDirectory();
            assertThat(directory.resolve("leader/ingest")).isEmptyDirectory();
        }
    }

    @Test
    void aFileRemovesTheLocksOfAnEarlierOneWithoutAMemtable() {
        try (RocksEngine engine = open("store");
                SstFormat.Writer removals = engine.sstFormat().newWriter(Family.LOCK)) {
            long emptyBytes = engine.unflushedBytes();
            engine.sstFormat().ingest(Family.LOCK, file(engine, 0, KEYS));
            for (int i = 1; i < KEYS; i++) {
                removals.delete(key(i));
            }
            try (EngineSnapshot before = engine.snapshot()) {
                engine.sstFormat().ingest(Family.LOCK, removals.finish());
                assertThat(before.get(Family.LOCK, key(1))).isEqualTo(value(1));
            }
            try (EngineSnapshot after = engine.snapshot()) {
                assertThat(after.get(Family.LOCK, key(0))).isEqualTo(value(0));
                assertThat(after.countBytes(Family.LOCK, key(1), null, 1)).isZero();
            }
            assertThat(engine.unflushedBytes()).isEqualTo(emptyBytes);
        }
    }

    /// Otherwise a crash could leave neither the earlier lock nor its commit.
    @Test
    void aCommitIsFlushedBeforeAFileLocksItsKeyAgain() {
        try (RocksEngine engine = open("store")) {
            engine.sstFormat().ingest(Family.LOCK, file(engine, 0, KEYS));
            EngineBatch commit = new EngineBatch();
            commit.delete(Family.LOCK, key(7));
            commit.put(Family.WRITE, key(7), value(7));
            engine.write(commit);
            assertThat(engine.persisted(Family.WRITE, key(7))).isNull();

            engine.sstFormat().ingest(Family.LOCK, file(engine, 0, KEYS));

            assertThat(engine.persisted(Family.WRITE, key(7))).isEqualTo(value(7));
        }
    }

    /// A newer RocksDB may default to a format that the nodes of the last release cannot ingest.
    @ParameterizedTest
    @EnumSource(names = {"DEFAULT", "LOCK", "WRITE"})
    void aFileHasTheFormatOfTheLastRelease(Family family) {
        try (RocksEngine engine = open("store");
                SstFormat.Writer writer = engine.sstFormat().newWriter(family)) {
            writer.put(key(0), value(0));
            ByteSlice file = writer.finish();
            // The footer ends with the version and a magic number.
            ByteSlice version = file.slice(file.length() - Long.BYTES - Integer.BYTES);
            assertThat(version.asByteBuffer().order(ByteOrder.LITTLE_ENDIAN).getInt()).isEqualTo(7);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aFileIsBuiltWithoutTheDisk() {
        try (RocksEngine engine = open("store");
                SstFormat.Writer writer = engine.sstFormat().newWriter(Family.WRITE)) {
            writer.put(key(0), value(0));
            assertThat(writer.finish().length()).isPositive();
            assertThat(directory.resolve("store/ingest")).isEmptyDirectory();
        }
    }

    private RocksEngine open(String name) {
        return RocksEngine.open(directory.resolve(name), 64 << 20);
    }

    private static ByteSlice file(RocksEngine engine, int from, int to) {
        try (SstFormat.Writer writer = engine.sstFormat().newWriter(Family.WRITE)) {
            for (int i = from; i < to; i++) {
                writer.put(key(i), value(i));
            }
            return writer.finish();
        }
    }

    private static void assertHolds(RocksEngine engine, int keys) {
        try (EngineSnapshot snapshot = engine.snapshot();
                EngineSnapshot.Cursor cursor =
                        snapshot.cursor(Family.WRITE, ByteSlice.EMPTY, null)) {
            int seen = 0;
            for (cursor.seekToFirst(); cursor.valid(); cursor.next(), seen++) {
                assertThat(cursor.key()).isEqualTo(key(seen));
                assertThat(cursor.value()).isEqualTo(value(seen));
            }
            assertThat(seen).isEqualTo(keys);
        }
    }

    private static ByteSlice key(int number) {
        return ByteSlice.utf8("%06d".formatted(number));
    }

    /// Of every length up to twice that of the writer's buffers.
    private static ByteSlice value(int number) {
        return ByteSlice.utf8("v".repeat(number % KEYS + 1));
    }
}
