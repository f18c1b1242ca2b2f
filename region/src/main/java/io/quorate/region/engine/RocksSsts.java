package io.quorate.region.engine;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.SstFormat;
import io.quorate.region.api.StorageEngine.Family;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Supplier;
import org.rocksdb.EnvOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// RocksDB's SST files. It reads and writes only real files, so the bytes pass through a [ScratchFile] and the `ingest` directory.
///
/// @param unfiltered for LOCK, whose files are short-lived: there a Bloom filter does not pay for building it
record RocksSsts(RocksEngine engine, Options options, Options unfiltered, Supplier<Path> newFile)
        implements SstFormat {
    private static final Logger log = LoggerFactory.getLogger(RocksSsts.class);

    /// Ingesting costs three syncs, about as much as writing this to a memtable.
    private static final long BYTES_MIN = 512 << 10;

    /// Only the batches of a transaction that inserts many rows are this long. Its locks never enter a memtable, which the
    /// file that removes them would have to flush.
    private static final int TRANSACTION_KEYS_MIN = 6_144;

    private static final int BUFFER_BYTES = 4 << 10;

    /// The JDK copies each write off the heap.
    private static final int WRITE_BYTES = 256 << 10;

    @Override
    public long bytesMin() {
        return BYTES_MIN;
    }

    @Override
    public int transactionKeysMin() {
        return TRANSACTION_KEYS_MIN;
    }

    @Override
    public Writer newWriter(Family family) {
        return new FileWriter(family == Family.LOCK ? unfiltered : options);
    }

    @Override
    public void ingest(Family family, ByteSlice file) {
        Path path = newFile.get();
        engine.enter();
        try {
            engine.diskFull().retry(() -> write(path, file));
            engine.backgroundWrites().addEntryFile(file.length());
            engine.ingest(ColumnFamily.of(family, ByteSlice.EMPTY), List.of(path.toString()));
        } catch (RocksDBException e) {
            throw engine.failed("load", e);
        } finally {
            engine.leave();
        }
    }

    /// RocksDB syncs the file when it takes it.
    private static void write(Path path, ByteSlice file) throws RocksDBException {
        try (FileChannel out =
                FileChannel.open(
                        path,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE)) {
            for (int at = 0; at < file.length(); ) {
                at +=
                        out.write(
                                file.slice(at, Math.min(file.length(), at + WRITE_BYTES))
                                        .asByteBuffer());
            }
        } catch (IOException e) {
            File directory = Check.present(path.getParent(), "it is in `ingest`").toFile();
            throw asRocksError(path, e, directory.getUsableSpace() < file.length());
        }
    }

    private static RocksDBException asRocksError(Path path, IOException cause, boolean isFull) {
        String message = path + ": " + cause.getMessage();
        Status.SubCode kind = isFull ? Status.SubCode.NoSpace : Status.SubCode.None;
        return new RocksDBException(message, new Status(Status.Code.IOError, kind, message));
    }

    private final class FileWriter implements Writer {
        private final ScratchFile scratch;
        private final Path path;
        private final EnvOptions envOptions;
        private final SstFileWriter file;

        /// JNI copies an array to memory that it allocates for each call; short keys and values go through these.
        private final ByteBuffer keyBuffer = ByteBuffer.allocateDirect(BUFFER_BYTES);

        private final ByteBuffer valueBuffer = ByteBuffer.allocateDirect(BUFFER_BYTES);

        FileWriter(Options ofFile) {
            engine.enter();
            scratch = new ScratchFile(newFile.get());
            path = scratch.path();
            envOptions = new EnvOptions();
            file = new SstFileWriter(envOptions, ofFile);
            try {
                file.open(path.toString());
            } catch (RocksDBException e) {
                close();
                throw engine.failed("load", e);
            }
        }

        @Override
        public void put(ByteSlice key, ByteSlice value) {
            try {
                if (key.length() > BUFFER_BYTES || value.length() > BUFFER_BYTES) {
                    file.put(key.asReadOnlyArray(), value.asReadOnlyArray());
                } else {
                    file.put(
                            key.copyTo(keyBuffer.clear()).flip(),
                            value.copyTo(valueBuffer.clear()).flip());
                }
            } catch (RocksDBException e) {
                throw engine.failed("load", e);
            }
        }

        @Override
        public void delete(ByteSlice key) {
            try {
                file.delete(key.asReadOnlyArray());
            } catch (RocksDBException e) {
                throw engine.failed("load", e);
            }
        }

        @Override
        public ByteSlice finish() {
            try {
                file.finish();
                return ByteSlice.wrap(Files.readAllBytes(path));
            } catch (RocksDBException e) {
                throw engine.failed("load", e);
            } catch (IOException e) {
                throw engine.failed("load", asRocksError(path, e, false));
            }
        }

        @Override
        public void close() {
            file.close();
            envOptions.close();
            try {
                scratch.close();
            } catch (IOException e) {
                log.warn("a file stays until the next start file={} why={}", path, e.toString());
            }
            engine.leave();
        }
    }
}
