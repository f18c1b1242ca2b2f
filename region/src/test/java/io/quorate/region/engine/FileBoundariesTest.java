package io.quorate.region.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.SstFormat;
import io.quorate.region.api.StorageEngine.Family;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDBException;

/// Compactions end a file between the newest versions and the history, where a new table's rows go.
class FileBoundariesTest {
    private static final String NEWEST = "\0".repeat(9);
    private static final int LAST_LEVEL = 6;

    @TempDir Path directory;

    @Test
    void aNewTableIsIngestedIntoTheLastLevel() throws RocksDBException {
        try (RocksEngine engine = RocksEngine.open(directory, 32 << 20)) {
            storeCompacted(engine, NEWEST + "t1", "t1");

            ingest(engine, NEWEST + "t2");

            assertThat(engine.db().getLiveFilesMetaData())
                    .extracting(LiveFileMetaData::level)
                    .containsOnly(LAST_LEVEL);
        }
    }

    @Test
    void smallFilesThatCannotBeJoinedAreNotRewritten() throws RocksDBException {
        try (RocksEngine engine = RocksEngine.open(directory, 32 << 20)) {
            storeCompacted(engine, NEWEST + "t1", "bh", "mt", "rh", "t1");
            List<String> before = fileNames(engine);

            for (int round = 0; round <= SmallFileMerger.CALLS_AFTER_LOAD; round++) {
                engine.reclaimSpace();
            }

            assertThat(fileNames(engine)).hasSize(5).isEqualTo(before);
        }
    }

    private static void storeCompacted(RocksEngine engine, String... keys) throws RocksDBException {
        ingest(engine, keys);
        ingest(engine, keys);
        engine.db().compactRange(engine.handle(ColumnFamily.WRITE));
    }

    private static void ingest(RocksEngine engine, String... keys) {
        try (SstFormat.Writer writer = engine.sstFormat().newWriter(Family.WRITE)) {
            for (String key : keys) {
                writer.put(ByteSlice.wrap(key.getBytes(StandardCharsets.UTF_8)), ByteSlice.EMPTY);
            }
            engine.sstFormat().ingest(Family.WRITE, writer.finish());
        }
    }

    private static List<String> fileNames(RocksEngine engine) {
        return engine.db().getLiveFilesMetaData().stream().map(LiveFileMetaData::fileName).toList();
    }
}
