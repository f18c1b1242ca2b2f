package io.quorate.sql.exec.backfill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.exec.load.KeySink;
import io.quorate.sql.exec.spill.SortedRun;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes the keys of a scan task to sorted runs, and samples them.
final class RunWriter implements KeySink, AutoCloseable {
    private final BuildNode node;
    private final RunStore store;
    private final Timestamp round;
    private final int sampleBytes;
    private final List<ScanTask.Run> written = new ArrayList<>();
    private final List<ByteSlice> samples = new ArrayList<>();
    private @Nullable SortedRun open;
    private ByteSlice first = ByteSlice.EMPTY;
    private long bytesToSample;

    RunWriter(BuildNode node, RunStore store, Timestamp round, int sampleBytes) {
        this.node = node;
        this.store = store;
        this.round = round;
        this.sampleBytes = sampleBytes;
    }

    @Override
    public void add(ByteSlice key, ByteSlice value, @Nullable DuplicateError duplicate) {
        if (open == null) {
            open = new SortedRun(node.memory(), node.files(), store.quota());
            first = ByteSlice.wrap(key.toByteArray());
            // Without a random offset, similar runs would all be sampled at the same quantiles.
            bytesToSample = Math.floorMod(node.env().random().nextLong(), sampleBytes);
        }
        open.add(key, value);
        for (bytesToSample -= BuildSizes.storedBytes(key, value);
                bytesToSample < 0;
                bytesToSample += sampleBytes) {
            samples.add(ByteSlice.wrap(key.toByteArray()));
        }
    }

    @Override
    public void endRun() {
        SortedRun run = open;
        if (run == null) {
            return;
        }
        KeyRange range = new KeyRange(first, run.finish().successor());
        // Random, so that a restarted node does not reuse it.
        long id = node.env().random().nextLong();
        written.add(
                new ScanTask.Run(
                        new RunAddress(node.env().node(), id),
                        range,
                        run.bytes(),
                        run.blockBytesMax(),
                        List.copyOf(samples)));
        store.put(id, round, run);
        samples.clear();
        open = null;
    }

    @Override
    public void finish() {
        endRun();
    }

    List<ScanTask.Run> written() {
        return written;
    }

    /// Deletes an unfinished run.
    @Override
    public void close() {
        if (open != null) {
            open.close();
        }
    }
}
