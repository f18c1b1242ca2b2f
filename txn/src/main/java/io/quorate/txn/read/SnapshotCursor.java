package io.quorate.txn.read;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Promise;
import io.quorate.common.memory.PageMemory;
import io.quorate.common.memory.StatementMemory;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.txn.buffer.MutationBuffer.OwnRow;
import io.quorate.txn.internal.Transaction.RowCursor;
import io.quorate.txn.read.SnapshotReader.Fetched;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The rows of a range in key order or backwards: the snapshot's, fetched in pages over as many regions
/// as the range has, merged with the transaction's own writes, which hide what they replace. After many
/// rows, the next page is prefetched.
public final class SnapshotCursor implements RowCursor {
    private static final int FIRST_PAGE_ROWS = 128;
    private static final int PAGE_ROWS_MAX = 4_096;

    private final SnapshotReader reader;
    private final boolean reverse;
    private final Supplier<@Nullable OwnRow> own;
    private @Nullable OwnRow nextOwn;
    private List<KeyValue> page = List.of();
    private int pageAt;
    private int pageRows;

    /// How many of the expected rows are still to be fetched.
    private int wantedRows;

    /// The next page, on its way.
    private @Nullable Promise<Fetched> ahead;

    /// What the snapshot has left to read; null when it was read to its end.
    private @Nullable KeyRange rest;

    private @Nullable ByteSlice lastKey;

    /// @param own the transaction's writes in the range, in the cursor's direction
    /// @param expectedRows how many rows will be asked for; 0 when unknown
    public SnapshotCursor(
            SnapshotReader reader,
            KeyRange range,
            boolean reverse,
            int expectedRows,
            Supplier<@Nullable OwnRow> own) {
        this.reader = reader;
        this.reverse = reverse;
        this.own = own;
        this.wantedRows = Math.max(0, expectedRows);
        this.nextOwn = own.get();
        this.rest = range.isEmpty() ? null : range;
        this.pageRows = expectedRows <= 0 ? FIRST_PAGE_ROWS : Math.min(expectedRows, PAGE_ROWS_MAX);
    }

    /// Before the first row: the snapshot's rows of the range are these, in key order, and none is fetched.
    public SnapshotCursor over(List<KeyValue> rows) {
        page = reverse ? rows.reversed() : rows;
        rest = null;
        return this;
    }

    /// Before the first row of a forward scan: the snapshot's first rows of the range are these, one at least.
    public void beginWith(List<KeyValue> rows) {
        KeyRange behind =
                new KeyRange(
                        rows.getLast().key().successor(),
                        Check.present(rest, "a range with rows is not empty").end());
        page = rows;
        rest = behind.isEmpty() ? null : behind;
        wantedRows = Math.max(0, wantedRows - rows.size());
    }

    /// Before the first row: this is the snapshot's first page, in the cursor's direction.
    public void beginWith(SnapshotReader.Page first) {
        page = first.rows();
        rest = first.rest();
        wantedRows = Math.max(0, wantedRows - page.size());
    }

    public boolean hasRowsToFetch() {
        return rest != null;
    }

    @Override
    public @Nullable KeyValue next() {
        while (true) {
            KeyValue theirs = peekTheirs();
            OwnRow mine = nextOwn;
            if (mine == null && theirs == null) {
                return null;
            }
            int order = mine == null ? 1 : theirs == null ? -1 : order(mine.key(), theirs.key());
            if (mine == null || order > 0) {
                pageAt++;
                return inOrder(Check.present(theirs, "one of both has a row"));
            }
            nextOwn = own.get();
            if (order == 0) {
                pageAt++;
            }
            if (mine.value() != null) {
                return inOrder(new KeyValue(mine.key(), mine.value()));
            }
        }
    }

    @Override
    public void close() {
        ahead = null;
        rest = null;
        page = List.of();
        pageAt = 0;
        nextOwn = null;
    }

    private @Nullable KeyValue peekTheirs() {
        while (pageAt == page.size()) {
            if (rest == null) {
                return null;
            }
            PageMemory memory = StatementMemory.pages();
            long bytes = PageMemory.bytesFor(nextPageRows(), 2L * SnapshotReader.PAGE_BYTES_MAX);
            boolean hasRoom = memory.tryReserve(bytes);
            try {
                turnPage(rest, hasRoom);
            } finally {
                if (hasRoom) {
                    memory.release(bytes);
                }
            }
        }
        return page.get(pageAt);
    }

    /// Fetches and counts the next page.
    ///
    /// @param hasRoom whether a full page is reserved, and a second one to read ahead
    private void turnPage(KeyRange range, boolean hasRoom) {
        SnapshotReader.Page fetched =
                ahead == null
                        ? reader.page(
                                range,
                                reverse,
                                nextPageRows(),
                                hasRoom ? SnapshotReader.PAGE_BYTES_MAX : PageMemory.NARROW_BYTES)
                        : Cancellation.await(ahead).page();
        page = fetched.rows();
        rest = fetched.rest();
        pageAt = 0;
        ahead = null;
        long bytes = pageBytes();
        StatementMemory.need(2 * bytes);
        boolean isSatisfied = wantedRows > 0 && wantedRows <= page.size();
        wantedRows = Math.max(0, wantedRows - page.size());
        if (hasRoom && rest != null && pageRows == PAGE_ROWS_MAX && !isSatisfied) {
            // The next page is counted by its limit, which allows for rows of twice the width.
            long likelyBytes =
                    page.isEmpty() ? Long.MAX_VALUE : 2 * bytes * PAGE_ROWS_MAX / page.size();
            int aheadBytes =
                    Math.clamp(likelyBytes, PageMemory.NARROW_BYTES, SnapshotReader.PAGE_BYTES_MAX);
            StatementMemory.need(bytes + aheadBytes);
            ahead = reader.pageAhead(rest, reverse, nextPageRows(), aheadBytes);
        }
        // A page that a region's border cut short says nothing about the demand.
        if (page.size() == pageRows || pageRows >= FIRST_PAGE_ROWS) {
            pageRows = Math.min(PAGE_ROWS_MAX, pageRows * 2);
        }
    }

    private int nextPageRows() {
        return wantedRows > 0 ? Math.min(wantedRows, pageRows) : pageRows;
    }

    private int order(ByteSlice one, ByteSlice other) {
        return reverse ? other.compareTo(one) : one.compareTo(other);
    }

    private KeyValue inOrder(KeyValue row) {
        Check.that(
                lastKey == null || order(lastKey, row.key()) < 0,
                "a cursor's keys come in order, but %s came late",
                row.key());
        lastKey = row.key();
        return row;
    }

    private long pageBytes() {
        long bytes = 0;
        for (KeyValue row : page) {
            bytes += row.key().length() + row.value().length();
        }
        return bytes;
    }
}
