package io.quorate.region.engine;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.BulkLoad;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.StorageEngine.Family;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.EnvOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/// Writes sorted keys to SST files and has RocksDB ingest them, past the memtables. A small load is one ordinary
/// write instead.
final class SstLoad implements BulkLoad {
    private static final long BATCH_BYTES_MAX = 1 << 20;
    private static final long FILE_BYTES_MAX = 256 << 20;

    private final RocksEngine engine;
    private final Options options;
    private final Supplier<Path> newFile;
    private final EnvOptions envOptions;
    private final Map<ColumnFamily, List<String>> files = new EnumMap<>(ColumnFamily.class);

    /// Null once the load is large.
    private @Nullable EngineBatch small = new EngineBatch();

    private @Nullable SstFileWriter writer;

    /// The current or the last file; null before the first.
    private @Nullable Path path;

    /// The bytes of that file that the limiter has been charged with.
    private long pacedBytes;

    private ColumnFamily writerFamily = ColumnFamily.DEFAULT;

    /// In `small`, or else in the current file.
    private long bytes;

    /// How much more may be appended before the disk is asked for room again.
    private long roomBytes;

    SstLoad(RocksEngine engine, Options options, Supplier<Path> newFile) {
        engine.enter();
        this.engine = engine;
        this.options = options;
        this.newFile = newFile;
        envOptions = new EnvOptions().setBytesPerSync(RocksTuning.SYNC_BYTES);
    }

    @Override
    public void put(Family family, ByteSlice key, ByteSlice value) {
        EngineBatch batch = small;
        if (batch == null) {
            append(family, key, value);
            return;
        }
        // Copies: a slice would keep its whole chunk of the snapshot on the heap.
        batch.put(family, ByteSlice.wrap(key.toByteArray()), ByteSlice.wrap(value.toByteArray()));
        bytes += (long) key.length() + value.length();
        if (bytes > BATCH_BYTES_MAX) {
            small = null;
            batch.writes()
                    .forEach(each ->
                            append(
                                    each.family(),
                                    each.key(),
                                    Check.present(each.value(), "a load only puts")));
        }
    }

    private void append(Family logical, ByteSlice key, ByteSlice value) {
        ColumnFamily family = ColumnFamily.of(logical, key);
        try {
            long size = (long) key.length() + value.length();
            if (size > roomBytes) {
                pace();
                roomBytes = size + BATCH_BYTES_MAX;
                // The writer buffers about as much again.
                engine.awaitRoom(roomBytes + BATCH_BYTES_MAX);
            }
            roomBytes -= size;
            SstFileWriter file = writer;
            if (file == null || family != writerFamily || bytes > FILE_BYTES_MAX) {
                endFile();
                file = new SstFileWriter(envOptions, options);
                writer = file;
                writerFamily = family;
                bytes = 0;
                pacedBytes = 0;
                path = newFile.get();
                files.computeIfAbsent(family, _ -> new ArrayList<>()).add(path.toString());
                file.open(path.toString());
            }
            file.put(key.asReadOnlyArray(), value.asReadOnlyArray());
            bytes += size;
        } catch (RocksDBException e) {
            throw engine.failed("load", e);
        }
    }

    @Override
    public void finish() {
        if (small != null) {
            engine.write(small);
            return;
        }
        try {
            endFile();
            // RocksDB would flush overlapping deletions itself, and block all writes meanwhile.
            engine.flush();
            for (Map.Entry<ColumnFamily, List<String>> family : files.entrySet()) {
                engine.ingest(family.getKey(), family.getValue());
            }
        } catch (RocksDBException e) {
            throw engine.failed("load", e);
        }
    }

    private void endFile() throws RocksDBException {
        try (SstFileWriter file = writer) {
            writer = null;
            if (file != null) {
                file.finish();
                pace();
            }
        }
    }

    /// Charges the limiter with the growth of the file, and waits for its turn.
    private void pace() {
        if (path != null) {
            long before = pacedBytes;
            pacedBytes = path.toFile().length();
            engine.backgroundWrites().paceSnapshot(pacedBytes - before);
        }
    }

    /// Files of a load that failed are deleted when the engine is opened again.
    @Override
    public void close() {
        if (writer != null) {
            writer.close();
        }
        envOptions.close();
        engine.leave();
    }
}
