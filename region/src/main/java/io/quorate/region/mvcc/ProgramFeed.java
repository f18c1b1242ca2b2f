package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.LockInfo;
import io.quorate.region.api.RowPrograms;
import io.quorate.region.api.RowPrograms.Recall;
import io.quorate.region.cache.CachedRange;
import io.quorate.region.cache.ReplicaCache;
import io.quorate.region.skip.SkippingSnapshot;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Feeds the rows of a range to a program: from the column cache where possible, and otherwise from the engine.
public final class ProgramFeed {
    /// So many keys are recalled in the time in which one is read, or more.
    private static final int RECALLED_PER_KEY = 16;

    /// Reading so many bytes of values costs as much as a key: a request must end before its time is up, however
    /// long the rows are.
    static final long BYTES_PER_KEY = 1_024;

    private ProgramFeed() {}

    /// What came of [#run].
    ///
    /// @param blocking a lock that was met; nothing that was made of the rows counts then
    /// @param resumeAt null when the range is done; else the first key not looked at
    /// @param work as many keys as could have been read meanwhile
    public record Fed(@Nullable LockInfo blocking, @Nullable ByteSlice resumeAt, int work) {}

    /// From the first row on, until it took the work of reading `keysMax` keys, there is no more time, or the
    /// program wants no more. However little time there is, something is done.
    ///
    /// @param fill begun before the snapshot was taken
    /// @param hasTime asked now and then between rows; of one class in production, lest the loop be compiled again
    public static Fed run(
            SkippingSnapshot snapshot,
            KeyRange range,
            int keysMax,
            ReadView view,
            RowPrograms.Run run,
            BooleanSupplier hasTime,
            ReplicaCache.Fill fill) {
        int work = 0;
        ByteSlice at = range.start();
        boolean isInTime = true;
        while (at != null && isInTime && work < keysMax) {
            CachedRange next = fill.next(at, range.end(), view.read());
            CachedRange here = next != null && next.range().start().equals(at) ? next : null;
            RowPrograms.Memo memo = here == null ? null : here.memo();
            Recall recall = memo == null ? Recall.UNABLE : run.recall(memo);
            if (here != null && recall != Recall.UNABLE) {
                fill.use(here);
                work += 1 + here.keys() / RECALLED_PER_KEY;
                at = behind(here.range(), range);
                isInTime = hasTime.getAsBoolean();
                if (recall == Recall.ENOUGH) {
                    break;
                }
                continue;
            }
            ByteSlice nextStart = next == null ? range.end() : next.range().start();
            KeyRange uncached = here == null ? new KeyRange(at, nextStart) : here.range();
            Fed fed =
                    RangeScan.feed(
                            snapshot,
                            uncached,
                            here == null ? keysMax - work : Math.max(here.keys(), keysMax - work),
                            view,
                            run,
                            hasTime,
                            fill,
                            memo);
            work += fed.work();
            if (fed.blocking() != null) {
                return fed;
            }
            if (fed.resumeAt() != null) {
                return new Fed(null, fed.resumeAt(), work);
            }
            at = behind(uncached, range);
            isInTime = hasTime.getAsBoolean();
        }
        return new Fed(null, at, work);
    }

    /// Where it goes on after a part of the range; null at its end.
    private static @Nullable ByteSlice behind(KeyRange part, KeyRange range) {
        ByteSlice end = part.end();
        return end == null || end.equals(range.end()) ? null : end;
    }
}
