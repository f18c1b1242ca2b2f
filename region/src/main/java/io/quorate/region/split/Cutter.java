package io.quorate.region.split;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyGroups;
import io.quorate.region.internal.SizeLimits;
import org.jspecify.annotations.Nullable;

/// Cuts ascending keys into parts of a size. It cuts inside a [group][KeyGroups] only if that alone fills a part, so no
/// part is twice the size.
final class Cutter {
    private final KeyGroups groups;
    private final long partBytes;
    private @Nullable ByteSlice last;
    private ByteSlice group = ByteSlice.EMPTY;
    private long bytes;
    private long groupBytes;

    Cutter(KeyGroups groups, long partBytes) {
        this.groups = groups;
        this.partBytes = partBytes;
    }

    /// The boundary of the greatest key so far; null before the first.
    @Nullable ByteSlice last() {
        return last;
    }

    /// Since the last cut.
    long bytes() {
        return bytes;
    }

    /// Counts the bytes of a key. Returns where to cut before it, or null. Keys with the same
    /// [boundary][SizeLimits#boundaryOf] count as one.
    @Nullable ByteSlice add(ByteSlice added, long keyBytes) {
        ByteSlice key = SizeLimits.boundaryOf(added);
        ByteSlice previous = last;
        ByteSlice cut = null;
        if (!key.equals(previous)) {
            ByteSlice start = groups.startOf(key);
            // The groups may have changed since the previous key.
            boolean begins =
                    previous == null || (!start.equals(group) && start.compareTo(previous) > 0);
            if (begins) {
                groupBytes = 0;
            }
            if ((begins ? bytes : groupBytes) >= partBytes) {
                cut = begins ? start : key;
                bytes = 0;
                groupBytes = 0;
            }
            group = start;
            last = key;
        }
        bytes += keyBytes;
        groupBytes += keyBytes;
        return cut;
    }
}
