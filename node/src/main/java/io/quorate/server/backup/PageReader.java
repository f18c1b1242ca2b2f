package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.VersionPage;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import org.jspecify.annotations.Nullable;

/// Reads the pages of some blocks of a backup in order, several with each request to the storage.
final class PageReader {
    private final StoredBackup backup;
    private final Iterator<List<Manifest.Block>> runs;
    private List<Manifest.Block> run = List.of();
    private List<ByteSlice> compressed = List.of();
    private int next;

    PageReader(StoredBackup backup, List<Manifest.Block> blocks) {
        this.backup = backup;
        runs = DataFile.runs(blocks).iterator();
    }

    /// Null at the end.
    @Nullable VersionPage next() throws IOException {
        if (next == run.size()) {
            if (!runs.hasNext()) {
                return null;
            }
            run = runs.next();
            compressed = backup.file(run.getFirst().file()).read(run);
            next = 0;
        }
        int index = next++;
        return inflate(run.get(index), compressed.get(index));
    }

    private VersionPage inflate(Manifest.Block block, ByteSlice bytes) {
        try (Inflater inflater = new Inflater()) {
            inflater.setInput(bytes.asByteBuffer());
            byte[] page = new byte[block.pageBytes()];
            if (inflater.inflate(page) != page.length) {
                throw new DataFormatException("the page is too short");
            }
            return new VersionPage(ByteSlice.wrap(page));
        } catch (DataFormatException malformed) {
            throw backup.files()
                    .damaged(
                            backup.file(block.file()).name(),
                            "cannot be decompressed at byte "
                                    + block.offset()
                                    + ": "
                                    + malformed.getMessage());
        }
    }
}
