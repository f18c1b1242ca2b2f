package io.quorate.sql.exec.coprocessor;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.region.api.RowPrograms.Memo;
import io.quorate.region.api.RowPrograms.Recall;
import io.quorate.region.api.RowPrograms.Run;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Puts the number of rows that a run was given before its result, for EXPLAIN ANALYZE.
final class CountingRun implements Run {
    /// The first byte of a program that asks for the count, and of its result.
    static final int MARKER = 0x7f;

    private final Run run;
    private long keys;

    CountingRun(Run run) {
        this.run = run;
    }

    @Override
    public void readAttachedWith(Function<ByteSlice, @Nullable ByteSlice> reader) {
        run.readAttachedWith(reader);
    }

    @Override
    public boolean take(ByteSlice key, ByteSlice value) {
        keys++;
        return run.take(key, value);
    }

    @Override
    public Recall recall(Memo memo) {
        return recall(memo, 0, ((CachedColumns) memo).rows());
    }

    @Override
    public Recall recall(Memo memo, int from, int to) {
        Recall recall = run.recall(memo, from, to);
        keys += recall == Recall.UNABLE ? 0 : to - from;
        return recall;
    }

    @Override
    public void beginMemo() {
        run.beginMemo();
    }

    @Override
    public @Nullable Memo memo(@Nullable Memo earlier) {
        return run.memo(earlier);
    }

    @Override
    public @Nullable Memo memoReplacing(Memo outdated) {
        return run.memoReplacing(outdated);
    }

    @Override
    public boolean flush() {
        return run.flush();
    }

    @Override
    public ByteSlice result() {
        ByteWriter out = new ByteWriter();
        out.putByte(MARKER);
        out.putVarLong(keys);
        out.putRaw(run.result());
        return out.intoSlice();
    }
}
