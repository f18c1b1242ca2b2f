package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteWriter;
import io.quorate.region.api.VersionPage;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.zip.CRC32C;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/// A file of a backup that holds the pages of one region: a header, then each page compressed.
record DataFile(Path backup, int number) {
    private static final ByteSlice HEADER = ByteSlice.utf8("QBKD").concat(ByteSlice.of(1));

    Path path() {
        return backup.resolve(String.format(Locale.ROOT, "%06d.data", number));
    }

    static int checksum(byte[] bytes, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }

    static void writeAll(FileChannel file, ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            file.write(bytes);
        }
    }

    /// Throws DATA_CORRUPTED unless the file is there and ends with its last block.
    void requireSize(List<Manifest.Block> blocks) throws IOException {
        if (!Files.exists(path())) {
            throw StoredBackup.damaged(path(), "is missing");
        }
        long expected = blocks.getLast().offset() + blocks.getLast().storedBytes();
        long size = Files.size(path());
        if (size != expected) {
            throw StoredBackup.damaged(path(), "has " + size + " bytes instead of " + expected);
        }
    }

    /// Reads every byte, and throws DATA_CORRUPTED unless all are as they were written.
    void verify(List<Manifest.Block> blocks) throws IOException {
        requireSize(blocks);
        try (FileChannel file = FileChannel.open(path())) {
            if (!ByteSlice.wrap(read(file, 0, HEADER.length())).equals(HEADER)) {
                throw StoredBackup.damaged(path(), "has a wrong header");
            }
            for (Manifest.Block block : blocks) {
                stored(file, block);
            }
        }
    }

    VersionPage page(Manifest.Block block) throws IOException {
        try (FileChannel file = FileChannel.open(path());
                Inflater inflater = new Inflater()) {
            inflater.setInput(stored(file, block));
            byte[] page = new byte[block.pageBytes()];
            if (inflater.inflate(page) != page.length) {
                throw new DataFormatException("the page is too short");
            }
            return new VersionPage(ByteSlice.wrap(page));
        } catch (DataFormatException malformed) {
            throw StoredBackup.damaged(
                    path(),
                    "cannot be decompressed at byte "
                            + block.offset()
                            + ": "
                            + malformed.getMessage());
        }
    }

    private byte[] stored(FileChannel file, Manifest.Block block) throws IOException {
        byte[] stored = read(file, block.offset(), block.storedBytes());
        if (checksum(stored, stored.length) != block.checksum()) {
            throw StoredBackup.damaged(path(), "fails its checksum at byte " + block.offset());
        }
        return stored;
    }

    private byte[] read(FileChannel file, long offset, int length) throws IOException {
        byte[] bytes = new byte[length];
        ByteBuffer target = ByteBuffer.wrap(bytes);
        while (target.hasRemaining()) {
            if (file.read(target, offset + target.position()) < 0) {
                throw StoredBackup.damaged(path(), "ends early");
            }
        }
        return bytes;
    }

    /// Creates the file with its first page, so an empty region has none.
    static final class Writer implements Closeable {
        private final DataFile target;
        private final List<Manifest.Block> blocks = new ArrayList<>();
        private final Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        private final ByteWriter stored = new ByteWriter();
        private final byte[] chunk = new byte[64 << 10];
        private @Nullable FileChannel file;

        Writer(DataFile target) {
            this.target = target;
        }

        /// @param page not empty
        Manifest.Block add(VersionPage page) throws IOException {
            if (file == null) {
                file =
                        FileChannel.open(
                                target.path(),
                                StandardOpenOption.CREATE_NEW,
                                StandardOpenOption.WRITE);
                writeAll(file, HEADER.asByteBuffer());
            }
            VersionPage.Cursor cursor = page.cursor();
            Check.that(cursor.next(), "a block has a version");
            ByteSlice first = cursor.key();
            int versions = 1;
            while (cursor.next()) {
                versions++;
            }
            stored.clear();
            deflater.reset();
            deflater.setInput(page.bytes().asByteBuffer());
            deflater.finish();
            while (!deflater.finished()) {
                stored.putRaw(chunk, 0, deflater.deflate(chunk));
            }
            Manifest.Block block =
                    new Manifest.Block(
                            target.number,
                            file.position(),
                            stored.length(),
                            checksum(stored.backingArray(), stored.length()),
                            page.bytes().length(),
                            versions,
                            first,
                            cursor.key());
            writeAll(file, ByteBuffer.wrap(stored.backingArray(), 0, stored.length()));
            blocks.add(block);
            return block;
        }

        /// Makes the file durable.
        List<Manifest.Block> finish() throws IOException {
            if (file != null) {
                file.force(true);
            }
            return blocks;
        }

        @Override
        public void close() throws IOException {
            deflater.close();
            if (file != null) {
                file.close();
            }
        }
    }
}
