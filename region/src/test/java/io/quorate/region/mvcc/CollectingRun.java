package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowPrograms;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A coprocessor run that collects its rows, and puts them into the column cache as they are.
final class CollectingRun implements RowPrograms.Run {
    private final List<KeyValue> rows = new ArrayList<>();
    private int batchStart;
    private int cacheHits;

    private record Batch(List<KeyValue> rows) implements RowPrograms.Memo {
        @Override
        public long bytes() {
            return 10L * rows.size();
        }
    }

    List<KeyValue> rows() {
        return rows;
    }

    int cacheHits() {
        return cacheHits;
    }

    @Override
    public boolean readsKeys() {
        return true;
    }

    @Override
    public boolean take(ByteSlice key, ByteSlice value) {
        rows.add(new KeyValue(key, value));
        return true;
    }

    @Override
    public RowPrograms.Recall recall(RowPrograms.Memo memo) {
        rows.addAll(((Batch) memo).rows());
        cacheHits++;
        return RowPrograms.Recall.MORE;
    }

    @Override
    public void beginMemo() {
        batchStart = rows.size();
    }

    @Override
    public RowPrograms.Memo memo(RowPrograms.@Nullable Memo earlier) {
        return new Batch(List.copyOf(rows.subList(batchStart, rows.size())));
    }

    @Override
    public ByteSlice result() {
        return ByteSlice.EMPTY;
    }
}
