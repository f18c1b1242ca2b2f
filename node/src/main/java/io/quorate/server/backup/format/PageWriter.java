package io.quorate.server.backup.format;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.RandomSource;
import io.quorate.region.api.CompressedPage;
import io.quorate.region.api.VersionPage;
import io.quorate.region.internal.SizeLimits;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Collects one [DataFile] in memory and stores it with one request, which can be repeated.
public final class PageWriter {
    private final BackupFiles backup;
    private final DataFile file;
    private final ByteWriter bytes = new ByteWriter();
    private final List<Block> pages = new ArrayList<>();

    /// @param number begins the file's name
    public PageWriter(BackupFiles backup, int number, RandomSource random) {
        this.backup = backup;
        file = DataFile.create(backup, number, random);
        bytes.putRaw(file.header());
    }

    /// Stores a file with one index block, which lists blocks of one level.
    static Block writeIndex(BackupFiles backup, List<Block> listed, RandomSource random)
            throws IOException {
        PageWriter writer = new PageWriter(backup, 0, random);
        Block index = writer.addIndex(listed);
        writer.store();
        return index;
    }

    /// @param page not empty
    public Block add(VersionPage page) {
        return add(CompressedPage.of(page));
    }

    public Block add(CompressedPage page) {
        int offset = bytes.length();
        ByteSlice stored = append(page.bytes());
        Block.Totals totals =
                new Block.Totals(
                        page.versions(), stored.length(), page.pageBytes(), page.pageBytes());
        pages.add(
                new Block(
                        file.name(),
                        offset,
                        stored.length(),
                        DataFile.checksum(stored),
                        0,
                        totals,
                        SizeLimits.shortLowerBound(page.firstKey()),
                        SizeLimits.shortUpperBound(page.lastKey())));
        return pages.getLast();
    }

    /// Stores the file unless it has no page, and returns its entries for the backup's index.
    public List<Block> finish() throws IOException {
        if (pages.isEmpty()) {
            return List.of();
        }
        List<Block> entries = List.of(addIndex(pages));
        store();
        return entries;
    }

    private Block addIndex(List<Block> listed) {
        int offset = bytes.length();
        ByteSlice stored = append(Codecs.encode(Block.LIST, listed));
        return new Block(
                file.name(),
                offset,
                stored.length(),
                DataFile.checksum(stored),
                listed.getFirst().level() + 1,
                Block.Totals.of(listed),
                listed.getFirst().first(),
                listed.getLast().last());
    }

    private ByteSlice append(ByteSlice content) {
        ByteSlice stored = file.encrypt(bytes.length(), content);
        bytes.putRaw(stored);
        return stored;
    }

    private void store() throws IOException {
        backup.storage()
                .write(
                        backup.folder(),
                        file.name(),
                        ByteSlice.wrap(bytes.backingArray(), 0, bytes.length()));
    }
}
