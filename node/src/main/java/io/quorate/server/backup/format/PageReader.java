package io.quorate.server.backup.format;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.BlockCompression;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.region.api.VersionPage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/// Reads the pages below some blocks of a backup in order, several with each request to the storage.
public final class PageReader {
    /// The most that one read takes, unless a single block is larger.
    private static final int READ_BYTES_MAX = 1 << 20;

    private final BackupFiles backup;
    private final BlockCursor blocks;
    private final List<Block> run = new ArrayList<>();
    private @Nullable Block afterRun;
    private List<ByteSlice> compressed = List.of();
    private int next;

    public PageReader(BackupFiles backup, List<Block> roots, Predicate<Block> isWanted)
            throws IOException {
        this.backup = backup;
        blocks = new BlockCursor(backup, roots, isWanted, _ -> true);
        afterRun = blocks.next();
    }

    /// The memory of a reader: one read, its decrypted copy and one page.
    public static long bufferBytes(List<Block> roots) {
        Block.Totals totals = Block.Totals.of(roots);
        return 2 * Math.min(Math.max(READ_BYTES_MAX, totals.pageBytesMax()), totals.storedBytes())
                + totals.pageBytesMax();
    }

    /// Null at the end.
    public @Nullable VersionPage next() throws IOException {
        if (next == run.size()) {
            readRun();
        }
        if (run.isEmpty()) {
            return null;
        }
        Block block = run.get(next);
        ByteSlice bytes = compressed.get(next++);
        int length = block.totals().pageBytesMax();
        try {
            return new VersionPage(
                    backup.format() == BackupFormat.FLAT
                            ? inflate(bytes, length)
                            : BlockCompression.decompress(bytes, length));
        } catch (DataFormatException | CorruptBytes malformed) {
            throw backup.damaged(
                    block.file(),
                    "cannot be decompressed at byte "
                            + block.offset()
                            + ": "
                            + malformed.getMessage());
        }
    }

    /// Reads every byte, and throws DATA_CORRUPTED unless all are as they were written.
    public void verify() throws IOException {
        while (afterRun != null) {
            readRun();
        }
    }

    private void readRun() throws IOException {
        run.clear();
        next = 0;
        while (afterRun != null && (run.isEmpty() || continuesRun(afterRun))) {
            run.add(afterRun);
            afterRun = blocks.next();
        }
        compressed =
                run.isEmpty() ? List.of() : new DataFile(backup, run.getFirst().file()).read(run);
    }

    private boolean continuesRun(Block block) {
        return block.file().equals(run.getLast().file())
                && block.offset() == run.getLast().end()
                && block.end() - run.getFirst().offset() <= READ_BYTES_MAX;
    }

    private static ByteSlice inflate(ByteSlice bytes, int length) throws DataFormatException {
        try (Inflater inflater = new Inflater()) {
            inflater.setInput(bytes.asByteBuffer());
            byte[] page = new byte[length];
            if (inflater.inflate(page) != length) {
                throw new DataFormatException("the page is too short");
            }
            return ByteSlice.wrap(page);
        }
    }
}
