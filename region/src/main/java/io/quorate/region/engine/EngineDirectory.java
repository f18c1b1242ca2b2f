package io.quorate.region.engine;

import io.quorate.common.codec.BlockCompression;
import io.quorate.common.env.MachineDisk;
import io.quorate.common.env.PrivateFiles;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The directory an engine lives in, and the file in it that says which format its records have.
public final class EngineDirectory {
    /// Grows when an older release could no longer read the records.
    static final int FORMAT = 2;

    private static final Logger log = LoggerFactory.getLogger(EngineDirectory.class);
    private static final String FORMAT_FILE = "QUORATE-FORMAT";
    private static final String CORRUPT_FILE = "QUORATE-CORRUPT";
    private static final String INGEST_DIRECTORY = "ingest";
    private static final String LIBRARY_FILES = "librocksdbjni*";

    private final Path directory;

    public EngineDirectory(Path directory) {
        this.directory = directory;
    }

    Path path() {
        return directory;
    }

    long freeBytes() {
        return new MachineDisk(directory).freeBytes();
    }

    /// For an SST that is about to be ingested.
    Path ingestFile(long number) {
        return directory.resolve(INGEST_DIRECTORY).resolve(number + ".sst");
    }

    /// Notes for the next start that the data is corrupt.
    void markCorrupt(String why) {
        try {
            Files.writeString(directory.resolve(CORRUPT_FILE), why + "\n");
        } catch (IOException e) {
            log.warn("corruption is not noted directory={} why={}", directory, e.toString());
        }
    }

    /// Moves the directory aside if it is marked as corrupt. Returns whether it was moved, now or at an earlier start.
    public boolean setAsideIfCorrupt() {
        if (Files.exists(directory.resolve(CORRUPT_FILE))) {
            int number = 1;
            while (Files.exists(aside(number))) {
                number++;
            }
            try {
                Files.move(directory, aside(number), StandardCopyOption.ATOMIC_MOVE);
            } catch (IOException e) {
                throw new QuorateException(
                        ErrorCode.IO_ERROR, "cannot move " + directory + " aside", e);
            }
            log.warn(
                    "corrupt data moved aside, replicas are rebuilt from their peers; delete it afterwards directory={}",
                    aside(number));
        }
        return Files.exists(aside(1));
    }

    private Path aside(int number) {
        return directory.resolveSibling(directory.getFileName() + ".corrupt-" + number);
    }

    /// Deletes what a crash left of SSTs that were not ingested. Only the process that has the engine open may.
    void clearIngestFiles() {
        Path ingest = directory.resolve(INGEST_DIRECTORY);
        try {
            PrivateFiles.createDirectory(ingest);
            try (DirectoryStream<Path> files = Files.newDirectoryStream(ingest)) {
                for (Path file : files) {
                    Files.delete(file);
                }
            }
        } catch (IOException e) {
            log.warn("unused files stay directory={} why={}", ingest, e.toString());
        }
    }

    /// Makes the directory if need be, and refuses one that a newer release wrote. It raises an
    /// older format, because opening the database adds the missing column families.
    void prepare() {
        Path file = directory.resolve(FORMAT_FILE);
        try {
            PrivateFiles.createDirectory(directory);
            int found = Files.exists(file) ? readFormat(file) : 0;
            if (found > FORMAT) {
                throw new QuorateException(
                                ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                                "the data in "
                                        + directory
                                        + " has format "
                                        + found
                                        + ", this release reads up to "
                                        + FORMAT)
                        .withHint("Start the release that wrote it, or a newer one.");
            }
            if (found < FORMAT) {
                writeFormat(file);
            }
        } catch (IOException e) {
            throw new QuorateException(
                    ErrorCode.IO_ERROR, "cannot use the data directory " + directory, e);
        }
    }

    /// Unpacks RocksDB's library here, loads it, and deletes the file. RocksDB itself would leave 17 MB in
    /// the machine's temporary directory for each process that is killed; it is asked to do so only where
    /// this disk is full, or nothing on it may be run.
    void loadLibrary() {
        try {
            NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
        } catch (IOException | UnsatisfiedLinkError e) {
            log.debug("RocksDB is unpacked elsewhere directory={} why={}", directory, e.toString());
        } catch (RuntimeException e) {
            String library = Environment.getJniLibraryFileName("rocksdb");
            if (RocksDB.class.getResource("/" + library) != null) {
                throw e;
            }
            String message =
                    "this installation was built for another platform: it lacks %s, RocksDB's library for %s on %s"
                            .formatted(
                                    library,
                                    System.getProperty("os.name"),
                                    System.getProperty("os.arch"));
            throw new QuorateException(ErrorCode.IO_ERROR, message, e)
                    .withHint(
                            "Build the tarball on this platform, or with -Dplatform (see docs/reference/operations/install.md).");
        }
        RocksDB.loadLibrary();
        BlockCompression.loadLibrary(directory);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, LIBRARY_FILES)) {
            for (Path file : files) {
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            log.debug("RocksDB's library stays directory={} why={}", directory, e.toString());
        }
    }

    private static int readFormat(Path file) throws IOException {
        String text = Files.readString(file, StandardCharsets.US_ASCII).strip();
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new QuorateException(
                    ErrorCode.DATA_CORRUPTED, file + " holds no format number: " + text, e);
        }
    }

    private void writeFormat(Path file) throws IOException {
        Path fresh = directory.resolve(FORMAT_FILE + ".new");
        byte[] text = (FORMAT + "\n").getBytes(StandardCharsets.US_ASCII);
        try (FileChannel channel =
                FileChannel.open(
                        fresh,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING)) {
            channel.write(ByteBuffer.wrap(text));
            channel.force(true);
        }
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
        try (FileChannel channel = FileChannel.open(directory)) {
            channel.force(true);
        }
    }
}
