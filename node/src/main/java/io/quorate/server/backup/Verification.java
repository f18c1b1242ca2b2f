package io.quorate.server.backup;

import io.quorate.server.backup.format.Block;
import io.quorate.server.backup.format.BlockCursor;
import io.quorate.server.backup.format.StoredBackup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// Checks the files of a chain of backups.
final class Verification {
    private static final long TASK_BYTES = 16 << 20;
    private static final int TASK_BLOCKS_MAX = 128;

    /// How much of a chain in a directory [#sample] reads.
    private static final long SAMPLE_BYTES = 256 << 20;

    private Verification() {}

    /// Checks the sizes of all files, and a sample of their bytes unless those would have to be downloaded.
    static void sample(BackupChains.Chain chain, JobContext context, BackupLocation location)
            throws IOException {
        try (TaskRunner runner = new TaskRunner(context, location)) {
            run(
                    chain.backups(),
                    runner,
                    location.storage().isRemote() ? 0 : SAMPLE_BYTES,
                    context.random().nextLong());
        }
    }

    /// Throws DATA_CORRUPTED unless all files have their sizes, and the bytes that are read are as they were written.
    ///
    /// @param bytesMax of a larger chain, a sample of about this size is read
    /// @param seed chooses the sample
    static void run(List<StoredBackup> chain, TaskRunner runner, long bytesMax, long seed)
            throws IOException {
        long total =
                chain.stream().mapToLong(backup -> backup.manifest().totals().storedBytes()).sum();
        Progress progress = runner.begin("verifying", total);
        for (StoredBackup backup : chain) {
            backup.requireFiles(runner::keepAlive);
        }
        if (bytesMax == 0) {
            return;
        }
        SplittableRandom random = new SplittableRandom(seed);
        for (StoredBackup backup : chain) {
            BlockCursor blocks = backup.fileBlocks();
            for (List<Block> batch = next(blocks); !batch.isEmpty(); batch = next(blocks)) {
                Block.Totals totals = Block.Totals.of(batch);
                if (random.nextLong(total) < bytesMax) {
                    runner.submit(
                            new VerifyTask(backup.files().reference(), batch),
                            _ -> progress.add(totals.storedBytes(), totals.versions()));
                } else {
                    progress.add(totals.storedBytes(), 0);
                }
                runner.keepAlive();
                while (!runner.hasRoom()) {
                    runner.advance();
                }
            }
        }
        while (!runner.isIdle()) {
            runner.advance();
        }
    }

    private static List<Block> next(BlockCursor blocks) throws IOException {
        List<Block> batch = new ArrayList<>();
        for (long bytes = 0; bytes < TASK_BYTES && batch.size() < TASK_BLOCKS_MAX; ) {
            Block block = blocks.next();
            if (block == null) {
                break;
            }
            batch.add(block);
            bytes += block.totals().storedBytes();
        }
        return batch;
    }
}
