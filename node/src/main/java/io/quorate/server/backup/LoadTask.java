package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Tag;
import io.quorate.common.env.RandomSource;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.VersionPage;
import io.quorate.server.backup.format.BackupFiles;
import io.quorate.server.backup.format.Block;
import io.quorate.server.backup.format.MergedRows;
import io.quorate.server.backup.format.PageReader;
import io.quorate.sql.api.BackupService;
import io.quorate.sql.internal.PartialRestoreWire;
import io.quorate.tso.api.Timestamp;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Merges one key range of a chain of backups and writes it into a new region. Each attempt sends the same pages.
///
/// @param chain the oldest backup first
/// @param range in the backup's keys
@Tag(3)
record LoadTask(
        Target target, List<Source> chain, KeyRange range, RestoredIndexes indexes, int pageBytes)
        implements BackupTask {
    static final Codec<Loaded> OUTPUT = Codecs.of(Loaded.class);

    /// @param partialRestore its id; null for a restore of the cluster
    record Target(BackupService.Point point, @Nullable Long partialRestore) {}

    record Source(BackupFiles.Reference backup, List<Block> roots) {}

    record Loaded(long records) {}

    @Override
    public ByteSlice run(BackupLocation location, BackupService cluster, RandomSource random)
            throws IOException {
        List<PageReader> readers = new ArrayList<>();
        for (Source source : chain) {
            readers.add(
                    new PageReader(
                            location.open(source.backup()),
                            source.roots(),
                            block -> block.meets(range) && indexes.meet(block)));
        }
        MergedRows rows = new MergedRows(readers, range, target.point().at());
        // Regions that were split earlier and stayed empty would merge again.
        if (!range.start().isEmpty()) {
            cluster.split(indexes.moved(range.start()));
        }
        if (range.end() != null) {
            cluster.split(indexes.moved(range.end()));
        }
        return Codecs.encode(OUTPUT, new Loaded(load(rows, cluster)));
    }

    /// In a partial restore a page also ends with its index: the new prefixes have another order, and no other task may write
    /// between the keys of a page.
    private long load(MergedRows rows, BackupService cluster) throws IOException {
        VersionPage.Builder page = new VersionPage.Builder();
        long records = 0;
        ByteSlice key = rows.next() ? indexes.moved(rows.key()) : null;
        while (key != null) {
            ByteSlice prefix =
                    target.partialRestore() == null
                            ? ByteSlice.EMPTY
                            : indexes.movedPrefix(rows.key());
            for (long bytes = 0;
                    key != null && key.startsWith(prefix) && bytes < pageBytes;
                    records++) {
                page.add(key, Timestamp.ZERO, rows.value());
                bytes += (long) key.length() + rows.value().length() + Block.VERSION_BYTES;

                key = rows.next() ? indexes.moved(rows.key()) : null;
            }
            if (target.partialRestore() == null) {
                cluster.ingest(target.point(), page.take());
            } else {
                new PartialRestoreWire(cluster::restorePart)
                        .ingest(target.partialRestore(), page.take());
            }
        }
        return records;
    }

    /// The page's buffer doubles as it grows, and its request copies it.
    @Override
    public long bufferBytes() {
        return 4L * pageBytes
                + chain.stream().mapToLong(source -> PageReader.bufferBytes(source.roots())).sum();
    }
}
