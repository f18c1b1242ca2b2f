package io.quorate.txn.buffer;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import io.quorate.txn.buffer.MutationBuffer.OwnRow;
import io.quorate.txn.buffer.MutationBuffer.Write;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One statement's view of its transaction's writes. It knows where the statement's own begin in the log, which of those its routines
/// made, and which are hidden from its reads.
public final class VisibleWrites {
    private static final int NOTHING_HIDDEN = Integer.MAX_VALUE;

    private final MutationBuffer buffer;

    /// Where the statement's writes begin.
    private int start;

    /// Reads do not see the writes from this mark on.
    private int hiddenFrom = NOTHING_HIDDEN;

    /// What statements inside this one wrote; null for nothing.
    private @Nullable NestedWrites nested;

    /// For a statement that begins now.
    public VisibleWrites(MutationBuffer buffer) {
        this.buffer = buffer;
        start = buffer.mark();
    }

    /// For a stable function, which sees none of its caller's writes.
    public VisibleWrites withoutOwn() {
        VisibleWrites earlier = new VisibleWrites(buffer);
        earlier.start = start;
        earlier.hiddenFrom = Math.min(hiddenFrom, start);
        return earlier;
    }

    public int start() {
        return start;
    }

    /// The buffer was rolled back to a savepoint, which may be older than the statement.
    public void noteRollback() {
        start = Math.min(start, buffer.mark());
    }

    /// The newest visible write of a key.
    public @Nullable Write get(ByteSlice key) {
        int position = buffer.findBefore(key, hiddenFrom);
        return position == WriteLog.NONE ? null : buffer.writeAt(position);
    }

    /// Whether [#get] finds a write, without reading its value.
    public boolean shows(ByteSlice key) {
        return buffer.findBefore(key, hiddenFrom) != WriteLog.NONE;
    }

    /// See [MutationBuffer#scan].
    public Supplier<@Nullable OwnRow> scan(KeyRange range, boolean reverse) {
        return buffer.scan(range, reverse, hiddenFrom);
    }

    /// Runs reads that see exactly the writes before a mark.
    public <T extends @Nullable Object> T before(int mark, Supplier<T> read) {
        int outer = hiddenFrom;
        hiddenFrom = mark;
        try {
            return read.get();
        } finally {
            hiddenFrom = outer;
        }
    }

    /// Runs reads that see all writes.
    public <T extends @Nullable Object> T showingAll(Supplier<T> read) {
        return before(NOTHING_HIDDEN, read);
    }

    public int hiddenFrom() {
        return hiddenFrom;
    }

    public void showAll() {
        hiddenFrom = NOTHING_HIDDEN;
    }

    /// Records that the writes since a mark are those of a routine, which has returned.
    ///
    /// @param hides whether reads must not see them, as long as the statement has written nothing itself
    public void noteNested(int from, boolean hides) {
        if (buffer.mark() <= from) {
            return;
        }
        if (nested == null) {
            nested = new NestedWrites();
        }
        nested.add(from, buffer.mark());
        if (hides && nested.covers(start, buffer.mark())) {
            hiddenFrom = Math.min(hiddenFrom, start);
        }
    }

    /// For a cursor, between whose fetches a rollback may reuse the recorded positions.
    public void forgetNested() {
        nested = null;
    }

    public boolean isWrittenByNested(ByteSlice key) {
        return nested != null && nested.contains(buffer.find(key));
    }

    /// Records that the statement has read the visible write of a key, if that is a routine's.
    public void markRead(ByteSlice key) {
        if (nested != null) {
            nested.markRead(buffer.findBefore(key, hiddenFrom));
        }
    }

    /// Whether the newest write of a key is a routine's, and not [marked][#markRead].
    public boolean hasUnreadNested(ByteSlice key) {
        return nested != null && nested.isUnread(buffer.find(key));
    }
}
