package io.quorate.sql.backfill;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.internal.SizeLimits;
import io.quorate.sql.exec.load.KeySink;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.exec.spill.SortedRun;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.api.DuplicateError;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Writes the keys of a scan task to sorted runs, and samples them.
///
/// A sample is taken after every `sampleBytes`. It is a key's [boundary][SizeLimits#boundaryOf], so
/// it is short whatever the key. Equal samples are kept once, with their number as the weight.
final class RunWriter implements KeySink, AutoCloseable {
    /// What a sample and its weight take on the heap, besides the key's bytes.
    private static final int SAMPLE_BYTES = 64;

    private final BuildNode node;
    private final RunStore store;
    private final Timestamp round;
    private final int sampleBytes;
    private final Account memory;
    private final List<ScanTask.Run> written = new ArrayList<>();
    private final List<List<Integer>> writtenWeights = new ArrayList<>();
    private final List<Integer> weights = new ArrayList<>();
    private final List<ByteSlice> samples = new ArrayList<>();
    private @Nullable SortedRun open;
    private ByteSlice first = ByteSlice.EMPTY;
    private long bytesToSample;

    /// @param memory counts the samples
    RunWriter(BuildNode node, RunStore store, Timestamp round, int sampleBytes, Account memory) {
        this.memory = memory;
        this.node = node;
        this.store = store;
        this.round = round;
        this.sampleBytes = sampleBytes;
    }

    @Override
    public void add(ByteSlice key, ByteSlice value, @Nullable DuplicateError duplicate) {
        if (open == null) {
            open = new SortedRun(node.memory(), node.files(), store.quota());
            first = SizeLimits.boundaryOf(key);
            // Without a random offset, similar runs would all be sampled at the same quantiles.
            bytesToSample = Math.floorMod(node.env().random().nextLong(), sampleBytes);
        }
        open.add(key, value);
        bytesToSample -= BuildSizes.storedBytes(key, value);
        if (bytesToSample < 0) {
            int weight = (int) Math.ceilDiv(-bytesToSample, sampleBytes);
            bytesToSample += (long) weight * sampleBytes;
            addSample(SizeLimits.boundaryOf(key), weight);
        }
    }

    private void addSample(ByteSlice sample, int weight) {
        if (!samples.isEmpty() && samples.getLast().equals(sample)) {
            weights.add(weights.removeLast() + weight);
            return;
        }
        memory.take((long) SAMPLE_BYTES + sample.length());
        samples.add(sample);
        weights.add(weight);
    }

    @Override
    public void endRun() {
        SortedRun run = open;
        if (run == null) {
            return;
        }
        KeyRange range = new KeyRange(first, SizeLimits.shortUpperBound(run.finish()).successor());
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
        writtenWeights.add(List.copyOf(weights));
        samples.clear();
        weights.clear();
        open = null;
    }

    @Override
    public void finish() {
        endRun();
    }

    List<ScanTask.Run> written() {
        return written;
    }

    /// Returns the weights of the samples of each [written][#written] run.
    List<List<Integer>> weights() {
        return writtenWeights;
    }

    /// Deletes an unfinished run.
    @Override
    public void close() {
        if (open != null) {
            open.close();
        }
    }
}
