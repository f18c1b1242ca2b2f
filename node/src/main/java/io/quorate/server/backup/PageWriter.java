package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteWriter;
import io.quorate.region.api.VersionPage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.zip.Deflater;

/// Writes the pages of one region to [DataFile]s. It collects each file in memory and stores it with one request, which
/// can be repeated. An empty region has no file.
final class PageWriter implements AutoCloseable {
    private final BackupFiles backup;
    private final IntSupplier numbers;
    private final long fileBytes;
    private final List<Manifest.Block> blocks = new ArrayList<>();
    private final Deflater deflater = new Deflater(Deflater.BEST_SPEED);
    private final ByteWriter compressed = new ByteWriter();
    private final ByteWriter file = new ByteWriter();
    private final byte[] chunk = new byte[64 << 10];
    private int number;

    /// @param numbers gives file numbers from 1, each once for the whole backup
    /// @param fileBytes a file ends with the block that reaches this size
    PageWriter(BackupFiles backup, IntSupplier numbers, long fileBytes) {
        this.backup = backup;
        this.numbers = numbers;
        this.fileBytes = fileBytes;
    }

    /// @param page not empty
    Manifest.Block add(VersionPage page) throws IOException {
        if (file.length() == 0) {
            number = numbers.getAsInt();
            file.putRaw(DataFile.HEADER);
        }
        VersionPage.Cursor cursor = page.cursor();
        Check.that(cursor.next(), "a block has a version");
        ByteSlice first = cursor.key();
        int versions = 1;
        while (cursor.next()) {
            versions++;
        }
        ByteSlice stored = backup.encrypt(number, file.length(), compress(page));
        Manifest.Block block =
                new Manifest.Block(
                        number,
                        file.length(),
                        stored.length(),
                        DataFile.checksum(stored),
                        page.bytes().length(),
                        versions,
                        first,
                        cursor.key());
        file.putRaw(stored);
        blocks.add(block);
        if (file.length() >= fileBytes) {
            store();
        }
        return block;
    }

    /// Stores the last file.
    List<Manifest.Block> finish() throws IOException {
        if (file.length() > 0) {
            store();
        }
        return blocks;
    }

    @Override
    public void close() {
        deflater.close();
    }

    /// The result is valid until the next call.
    private ByteSlice compress(VersionPage page) {
        compressed.clear();
        deflater.reset();
        deflater.setInput(page.bytes().asByteBuffer());
        deflater.finish();
        while (!deflater.finished()) {
            compressed.putRaw(chunk, 0, deflater.deflate(chunk));
        }
        return ByteSlice.wrap(compressed.backingArray(), 0, compressed.length());
    }

    private void store() throws IOException {
        backup.storage()
                .write(
                        backup.folder(),
                        new DataFile(backup, number).name(),
                        ByteSlice.wrap(file.backingArray(), 0, file.length()));
        file.clear();
    }
}
