package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.Codecs;
import io.quorate.common.env.Promise;
import io.quorate.region.api.KeyRange;
import io.quorate.server.backup.format.Block;
import io.quorate.server.backup.format.BlockCursor;
import io.quorate.server.backup.format.StoredBackup;
import io.quorate.sql.internal.backup.JobControl;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;

/// Cuts the keys of a chain of backups into parts of about one region, and writes each with a [LoadTask]. It walks the
/// backups' indexes as it goes. The cuts depend only on the chain, so a repeated restore makes the same ones.
final class Loader {
    private static final long CHECKPOINT_NANOS = 2_000_000_000L;

    /// The size of a request as a multiple of the page size. A region makes a file of these 4 MiB.
    private static final int FILE_PAGES = 16;

    private final JobContext context;
    private final TaskRunner runner;
    private final List<StoredBackup> chain;
    private final RestoredIndexes indexes;
    private final PriorityQueue<Head> heads =
            new PriorityQueue<>(Comparator.comparing(head -> head.block().first()));

    /// The next block of one backup.
    private record Head(Block block, BlockCursor rest) {}

    /// @param bytes includes old versions, so the region may turn out smaller
    private record Part(KeyRange range, long bytes, Promise<Long> records) {}

    Loader(
            JobContext context,
            TaskRunner runner,
            List<StoredBackup> chain,
            RestoredIndexes indexes) {
        this.context = context;
        this.runner = runner;
        this.chain = chain;
        this.indexes = indexes;
    }

    /// Returns the number of records.
    ///
    /// @param from what an earlier run has written
    /// @param checkpoint is told every few seconds how far all is written
    long run(
            LoadTask.Target target,
            JobControl.Restored from,
            Consumer<JobControl.Restored> checkpoint)
            throws IOException {
        long bytes = totalBytes();
        Progress progress = runner.begin("writing", bytes);
        progress.printAs("wrote", Math.ceilDiv(bytes, context.regionBytes()));
        progress.add(0, from.records());
        for (StoredBackup backup : chain) {
            pull(blocksOf(backup, context.regionBytes()));
        }
        Deque<Part> window = new ArrayDeque<>();
        ByteSlice next = ByteSlice.EMPTY;
        long records = from.records();
        long savedNanos = context.clock().nanos();
        while (next != null || !window.isEmpty()) {
            while (next != null && runner.hasRoom()) {
                Part part = cut(next);
                next = part.range().end();
                KeyRange left = part.range().intersect(new KeyRange(from.end(), null));
                if (left.isEmpty()) {
                    progress.add(part.bytes(), 0);
                } else {
                    window.add(part);
                    runner.submit(
                            taskFor(target, left),
                            output -> {
                                long count = Codecs.decode(LoadTask.OUTPUT, output).records();
                                part.records().complete(count);
                                progress.add(part.bytes(), count);
                            });
                }
            }
            runner.advance();
            while (!window.isEmpty() && window.getFirst().records().isDone()) {
                records += window.removeFirst().records().await();
            }
            ByteSlice end = window.isEmpty() ? next : window.getFirst().range().start();
            if (end != null && context.clock().nanos() - savedNanos >= CHECKPOINT_NANOS) {
                checkpoint.accept(new JobControl.Restored(end, records));
                savedNanos = context.clock().nanos();
            }
        }
        return records;
    }

    private long totalBytes() throws IOException {
        long bytes = 0;
        for (StoredBackup backup : chain) {
            BlockCursor blocks = blocksOf(backup, Long.MAX_VALUE);
            for (Block block = blocks.next(); block != null; block = blocks.next()) {
                bytes += block.totals().restoredBytes();
                runner.keepAlive();
            }
        }
        return bytes;
    }

    /// The largest blocks up to a size that lie in one restored index.
    private BlockCursor blocksOf(StoredBackup backup, long bytesMax) {
        return new BlockCursor(
                backup.files(),
                backup.manifest().blocks(),
                indexes::meet,
                block -> !indexes.cover(block) || block.totals().restoredBytes() > bytesMax);
    }

    private Part cut(ByteSlice start) throws IOException {
        long bytes = 0;
        for (Head head = heads.peek(); head != null; head = heads.peek()) {
            ByteSlice first = head.block().first();
            if (bytes >= context.regionBytes() && !first.equals(start)) {
                return new Part(new KeyRange(start, first), bytes, new Promise<>());
            }
            bytes += head.block().totals().restoredBytes();
            pull(heads.remove().rest());
            runner.keepAlive();
        }
        return new Part(new KeyRange(start, null), bytes, new Promise<>());
    }

    private void pull(BlockCursor blocks) throws IOException {
        Block block = blocks.next();
        if (block != null) {
            heads.add(new Head(block, blocks));
        }
    }

    private LoadTask taskFor(LoadTask.Target target, KeyRange range) {
        List<LoadTask.Source> sources =
                chain.stream()
                        .map(backup ->
                                new LoadTask.Source(
                                        backup.files().reference(),
                                        Block.meeting(backup.manifest().blocks(), range)))
                        .toList();
        return new LoadTask(
                target, sources, range, indexes.around(range), FILE_PAGES * context.pageBytes());
    }
}
