package io.quorate.sql.exec.coprocessor;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.InternalErrors;
import io.quorate.region.api.RowPrograms.Memo;
import io.quorate.region.api.RowPrograms.Recall;
import io.quorate.region.api.RowPrograms.Run;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Turns a bug in a pushed-down fragment into its result, so that it fails one statement and not the region's node.
final class GuardedRun implements Run {
    /// Null after a failure.
    private @Nullable Run run;

    private ByteSlice failedResult = ByteSlice.EMPTY;

    GuardedRun(Supplier<Run> start) {
        try {
            run = start.get();
        } catch (RuntimeException | Error failure) {
            fail(failure);
        }
    }

    @Override
    public void readAttachedWith(Function<ByteSlice, @Nullable ByteSlice> reader) {
        if (run != null) {
            run.readAttachedWith(reader);
        }
    }

    @Override
    public boolean take(ByteSlice key, ByteSlice value) {
        try {
            return run != null && run.take(key, value);
        } catch (RuntimeException | Error failure) {
            fail(failure);
            return false;
        }
    }

    @Override
    public Recall recall(Memo memo) {
        return recall(memo, 0, ((CachedColumns) memo).rows());
    }

    @Override
    public Recall recall(Memo memo, int from, int to) {
        try {
            return run == null ? Recall.ENOUGH : run.recall(memo, from, to);
        } catch (RuntimeException | Error failure) {
            fail(failure);
            return Recall.ENOUGH;
        }
    }

    @Override
    public void beginMemo() {
        try {
            if (run != null) {
                run.beginMemo();
            }
        } catch (RuntimeException | Error failure) {
            fail(failure);
        }
    }

    @Override
    public @Nullable Memo memo(@Nullable Memo earlier) {
        try {
            return run == null ? null : run.memo(earlier);
        } catch (RuntimeException | Error failure) {
            fail(failure);
            return null;
        }
    }

    /// A fragment takes only the choice of columns from an earlier memo.
    @Override
    public @Nullable Memo memoReplacing(Memo outdated) {
        return memo(outdated);
    }

    @Override
    public boolean flush() {
        try {
            return run != null && run.flush();
        } catch (RuntimeException | Error failure) {
            fail(failure);
            return false;
        }
    }

    @Override
    public ByteSlice result() {
        try {
            return run == null ? failedResult : run.result();
        } catch (RuntimeException | Error failure) {
            fail(failure);
            return failedResult;
        }
    }

    private void fail(Throwable failure) {
        run = null;
        failedResult =
                InternalErrors.isBug(failure)
                        ? FragmentResult.failed(InternalErrors.trace(failure))
                        : ByteSlice.of(FragmentResult.GAVE_UP);
    }
}
