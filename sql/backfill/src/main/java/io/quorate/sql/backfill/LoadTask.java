package io.quorate.sql.backfill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.Tag;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.NodeId;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.exec.spill.FileQuota;
import io.quorate.sql.exec.spill.KeyMerge;
import io.quorate.sql.exec.spill.SortedRun;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.internal.job.TaskType;
import io.quorate.sql.row.Keys;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Merges one key range of an index from all runs of a round, and loads it as [RoundPages].
record LoadTask(
        long job,
        KeyRange range,
        List<RunAddress> runs,
        Timestamp start,
        boolean isShared,
        long pageBytes) {
    static final TaskType<LoadTask, Output> TYPE =
            new TaskType<>(
                    "build-load",
                    Codecs.versioned(1, LoadTask.class),
                    Codecs.versioned(1, Output.class));

    /// The blocks of all runs that are held at once, though each run gets at least one.
    private static final int BUFFER_BYTES = 8 << 20;

    private static final int FETCH_BYTES_MAX = 256 << 10;

    /// The task returns early once the refused entries have this size.
    private static final int REFUSED_BYTES_MAX = 256 << 10;

    sealed interface Output {}

    /// @param refused the entries whose keys writers have touched
    /// @param next the first key that was not loaded; null if none is left
    @Tag(1)
    record Loaded(List<KeyValue> refused, @Nullable ByteSlice next) implements Output {}

    @Tag(2)
    record Duplicate(KeyValue entry) implements Output {}

    /// A node did not deliver one of its runs.
    @Tag(3)
    record Lost(NodeId node) implements Output {}

    Output run(BuildNode node) {
        try (Workspace workspace = node.newWorkspace(BUFFER_BYTES, new FileQuota(0))) {
            return new Attempt(this, node, workspace.spillable()).run();
        }
    }

    private static final class Attempt {
        private final LoadTask task;
        private final BuildNode node;
        private final Account memory;
        private final List<KeyValue> refused = new ArrayList<>();
        private long refusedBytes;
        private @Nullable Output failure;

        Attempt(LoadTask task, BuildNode node, Account memory) {
            this.task = task;
            this.node = node;
            this.memory = memory;
        }

        Output run() {
            memory.take(task.pageBytes());
            KeyMerge entries =
                    new KeyMerge(
                            task.runs().stream().map(FetchedBlocks::new).toList(),
                            Keys.INDEX_PREFIX_BYTES);
            RoundPages pages =
                    new RoundPages(
                            node,
                            task.start(),
                            task.isShared(),
                            task.pageBytes(),
                            this::noteRefused);
            ByteSlice end = Check.present(task.range().end(), "an index has an end");
            ByteSlice previous = ByteSlice.EMPTY;
            while (entries.next() && failure == null && entries.key().compareTo(end) < 0) {
                Cancellation.step();
                ByteSlice key = entries.key();
                if (previous.isEmpty() && key.compareTo(task.range().start()) < 0) {
                    continue;
                }
                if (key.equals(previous)) {
                    return new Duplicate(new KeyValue(key, entries.value()));
                }
                if (refusedBytes >= REFUSED_BYTES_MAX) {
                    return new Loaded(refused, key);
                }
                pages.add(key, entries.value(), null);
                pages.sendIfFull();
                previous = key;
            }
            if (failure == null) {
                pages.finish();
            }
            return failure == null ? new Loaded(refused, null) : failure;
        }

        private void noteRefused(List<KeyValue> entries) {
            for (KeyValue entry : entries) {
                if (!task.isShared()) {
                    failure = new Duplicate(entry);
                }
                // Copies, since views would keep their pages in memory.
                refused.add(
                        new KeyValue(
                                ByteSlice.wrap(entry.key().toByteArray()),
                                ByteSlice.wrap(entry.value().toByteArray())));
                refusedBytes += BuildSizes.storedBytes(entry.key(), entry.value());
            }
        }

        /// Ends early if the attempt has failed.
        private final class FetchedBlocks implements KeyMerge.Blocks {
            private final RunAddress run;
            private final Deque<ByteSlice> blocks = new ArrayDeque<>();
            private @Nullable ByteSlice from = task.range().start();
            private long heldBytes;

            FetchedBlocks(RunAddress run) {
                this.run = run;
            }

            @Override
            public @Nullable ByteSlice next() {
                if (blocks.isEmpty() && from != null && failure == null) {
                    int bytesMax = Math.min(FETCH_BYTES_MAX, BUFFER_BYTES / task.runs().size());
                    SortedRun.Batch batch =
                            new RunFetch(
                                            task.job(),
                                            run.id(),
                                            new KeyRange(from, task.range().end()),
                                            bytesMax)
                                    .send(node, run.node())
                                    .batch();
                    if (batch == null) {
                        failure = new Lost(run.node());
                        return null;
                    }
                    memory.release(heldBytes);
                    heldBytes = batch.blocks().stream().mapToLong(ByteSlice::length).sum();
                    memory.take(heldBytes);
                    blocks.addAll(batch.blocks());
                    from = batch.next();
                }
                return blocks.poll();
            }
        }
    }
}
