package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Tag;
import io.quorate.common.env.RandomSource;
import io.quorate.region.api.VersionQuery;
import io.quorate.server.backup.format.BackupFiles;
import io.quorate.server.backup.format.Block;
import io.quorate.server.backup.format.PageWriter;
import io.quorate.sql.api.BackupService;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// Writes the first versions of some queries to one new file.
///
/// @param number begins the file's name
/// @param queries in key order; at least one
@Tag(1)
record ExportTask(BackupFiles.Reference backup, int number, List<VersionQuery> queries)
        implements BackupTask {
    static final Codec<Exported> OUTPUT = Codecs.of(Exported.class);

    /// The driver writes this file into a remote folder first. A node that finds it has the same storage, and not only a bucket
    /// of the same name.
    static final String MARKER = "started";

    /// The size of a file as a multiple of the page size, which makes it 4 MiB.
    static final long FILE_PAGES = 16;

    /// Likewise before compression.
    private static final long READ_PAGES_MAX = 64;

    /// Ends a task whose pages are small or empty.
    private static final int CALLS_MAX = 128;

    /// @param blocks the file's entries for the index
    /// @param rest what another task must read
    record Exported(List<Block> blocks, List<VersionQuery> rest) {}

    @Override
    public ByteSlice run(BackupLocation location, BackupService cluster, RandomSource random)
            throws IOException {
        PageWriter writer = new PageWriter(location.open(backup), number, random);
        Deque<VersionQuery> rest = new ArrayDeque<>(queries);
        Block.Totals written = Block.Totals.NONE;
        for (int calls = 0; calls < CALLS_MAX && !rest.isEmpty() && !isFull(written); calls++) {
            VersionQuery.Result result = cluster.export(rest.removeFirst());
            if (!result.page().isEmpty()) {
                written = written.plus(writer.add(result.page()).totals());
            }
            if (result.rest() != null) {
                rest.addFirst(result.rest());
            }
        }
        return Codecs.encode(OUTPUT, new Exported(writer.finish(), List.copyOf(rest)));
    }

    private boolean isFull(Block.Totals written) {
        return written.storedBytes() >= FILE_PAGES * pageBytes()
                || written.restoredBytes() >= READ_PAGES_MAX * pageBytes();
    }

    /// The file's buffer doubles as it grows, and an upload copies it.
    @Override
    public long bufferBytes() {
        return 4 * FILE_PAGES * pageBytes();
    }

    @Override
    public ByteSlice key() {
        return queries.getFirst().range().start();
    }

    private int pageBytes() {
        return queries.getFirst().bytesMax();
    }
}
