package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowPrograms;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// A coprocessor run that collects its rows, and puts them into the column cache as they are.
final class CollectingRun implements RowPrograms.Run {
    private final List<KeyValue> rows = new ArrayList<>();
    private int batchStart;
    private int cacheHits;
    private int rowsTaken;
    private boolean needsOtherColumns;

    /// Given the number of rows that were just taken.
    private final IntPredicate wantsMore;

    private record Batch(List<KeyValue> rows) implements RowPrograms.Memo {
        @Override
        public long bytes() {
            return 10L * rows.size();
        }
    }

    CollectingRun() {
        this(_ -> true);
    }

    CollectingRun(IntPredicate wantsMore) {
        this.wantsMore = wantsMore;
    }

    /// A run that can use no entry of the cache.
    static CollectingRun ofOtherColumns() {
        CollectingRun run = new CollectingRun();
        run.needsOtherColumns = true;
        return run;
    }

    List<KeyValue> rows() {
        return rows;
    }

    /// How many rows did not come from the cache.
    int rowsTaken() {
        return rowsTaken;
    }

    int cacheHits() {
        return cacheHits;
    }

    @Override
    public boolean take(ByteSlice key, ByteSlice value) {
        rows.add(new KeyValue(key, value));
        rowsTaken++;
        return wantsMore.test(1);
    }

    @Override
    public RowPrograms.Recall recall(RowPrograms.Memo memo) {
        return recall(memo, 0, ((Batch) memo).rows().size());
    }

    @Override
    public RowPrograms.Recall recall(RowPrograms.Memo memo, int from, int to) {
        if (needsOtherColumns) {
            return RowPrograms.Recall.UNABLE;
        }
        rows.addAll(((Batch) memo).rows().subList(from, to));
        cacheHits++;
        return wantsMore.test(to - from) ? RowPrograms.Recall.MORE : RowPrograms.Recall.ENOUGH;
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
