package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Tag;
import io.quorate.common.env.RandomSource;
import io.quorate.server.backup.format.BackupFiles;
import io.quorate.server.backup.format.Block;
import io.quorate.server.backup.format.PageReader;
import io.quorate.sql.api.BackupService;
import java.io.IOException;
import java.util.List;

/// Reads all bytes below some blocks, and throws DATA_CORRUPTED unless they are as they were written.
@Tag(2)
record VerifyTask(BackupFiles.Reference backup, List<Block> blocks) implements BackupTask {
    @Override
    public ByteSlice run(BackupLocation location, BackupService cluster, RandomSource random)
            throws IOException {
        new PageReader(location.open(backup), blocks, _ -> true).verify();
        return ByteSlice.EMPTY;
    }

    @Override
    public long bufferBytes() {
        return PageReader.bufferBytes(blocks);
    }
}
