package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Tag;
import io.quorate.common.env.RandomSource;
import io.quorate.region.api.ExportedPages;
import io.quorate.region.api.VersionQuery;
import io.quorate.server.backup.format.BackupFiles;
import io.quorate.server.backup.format.Block;
import io.quorate.server.backup.format.PageWriter;
import io.quorate.sql.api.BackupService;
import java.io.IOException;
import java.util.List;

/// Writes the first versions of some queries to one new file.
///
/// @param number begins the file's name
/// @param queries in key order; at least one
@Tag(1)
record ExportTask(BackupFiles.Reference backup, int number, List<VersionQuery> queries)
        implements BackupTask {
    static final Codec<Exported> OUTPUT = Codecs.of(Exported.class);

    /// @param blocks the file's entries for the index
    /// @param rest what another task must read
    record Exported(List<Block> blocks, List<VersionQuery> rest) {}

    @Override
    public ByteSlice run(BackupLocation location, BackupService cluster, RandomSource random)
            throws IOException {
        PageWriter writer = new PageWriter(location.open(backup), number, random);
        ExportedPages exported = cluster.exportFile(queries);
        exported.pages().forEach(writer::add);
        return Codecs.encode(OUTPUT, new Exported(writer.finish(), exported.rest()));
    }

    /// Counts the reply, the file's buffer, which doubles as it grows, and the copy of an upload.
    @Override
    public long bufferBytes() {
        return 4L * ExportedPages.FILE_PAGES * queries.getFirst().bytesMax();
    }

    @Override
    public ByteSlice key() {
        return queries.getFirst().range().start();
    }
}
