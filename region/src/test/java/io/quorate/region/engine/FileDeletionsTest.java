package io.quorate.region.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.DefaultTier;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.CompressionType;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Statistics;
import org.rocksdb.TickerType;
import org.rocksdb.WriteOptions;

@DefaultTier
class FileDeletionsTest {
    @TempDir Path directory;

    @Test
    void onlyALargeStoreWithRoomDeletesInSteps() throws RocksDBException {
        RocksDB.loadLibrary();
        try (FileDeletions deletions = new FileDeletions(new RocksTuning(2, 100));
                Statistics statistics = new Statistics();
                Options options =
                        new Options()
                                .setCreateIfMissing(true)
                                .setCompressionType(CompressionType.NO_COMPRESSION)
                                .setStatistics(statistics)
                                .setSstFileManager(deletions.manager());
                RocksDB db = RocksDB.open(options, directory.toString())) {
            deletions.adjust(false);
            addAndDeleteFile(db, 1);
            assertThat(statistics.getTickerCount(TickerType.FILES_MARKED_TRASH)).isZero();

            addFile(db, 2, 260);
            deletions.adjust(true);
            addAndDeleteFile(db, 3);
            assertThat(statistics.getTickerCount(TickerType.FILES_MARKED_TRASH)).isZero();

            deletions.adjust(false);
            addAndDeleteFile(db, 4);
            assertThat(statistics.getTickerCount(TickerType.FILES_MARKED_TRASH)).isPositive();
        }
    }

    private static void addAndDeleteFile(RocksDB db, int prefix) throws RocksDBException {
        addFile(db, prefix, 1);
        List<byte[]> range = List.of(new byte[] {(byte) prefix}, new byte[] {(byte) (prefix + 1)});
        db.deleteFilesInRanges(db.getDefaultColumnFamily(), range, false);
        assertThat(db.get(key(prefix, 0))).isNull();
    }

    private static void addFile(RocksDB db, int prefix, int megabytes) throws RocksDBException {
        try (WriteOptions unlogged = new WriteOptions().setDisableWAL(true)) {
            for (int i = 0; i < megabytes; i++) {
                db.put(unlogged, key(prefix, i), new byte[1 << 20]);
            }
        }
        db.compactRange(key(prefix, 0), key(prefix, megabytes));
    }

    private static byte[] key(int prefix, int number) {
        return new byte[] {(byte) prefix, (byte) (number >> 8), (byte) number};
    }
}
