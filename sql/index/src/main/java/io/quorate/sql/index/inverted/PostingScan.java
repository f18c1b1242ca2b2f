package io.quorate.sql.index.inverted;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.inverted.TermQuery;
import io.quorate.sql.inverted.TermSearch;
import io.quorate.txn.internal.RowCursors;
import io.quorate.txn.internal.StatementAccess;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The references of the rows that match a search, ascending and distinct.
///
/// A window starts with a sample of each term: its next few entries. The farther a sample reaches, the sparser is the term.
/// The sparsest terms drive: a page of each is read, and the window ends where the first of these pages does. The other terms
/// are only asked about the rows of the drivers. So an intersection reads in proportion to its rarest term, needs no
/// statistics, and takes a few round trips for each window. Pages grow from window to window.
///
/// A range of terms is loaded no faster than the drivers advance, and is ignored until it is complete. A broad prefix
/// therefore costs little beside a rare term.
///
/// A row can only come to match through an entry in a driver's page or one that was asked for, so SERIALIZABLE needs no
/// other read spans than these.
public final class PostingScan implements AutoCloseable {
    private static final int SAMPLE_ROWS = 32;
    private static final int FIRST_PAGE_ROWS = 128;
    private static final int PAGE_GROWTH = 4;
    private static final int PAGE_ROWS_MIN = 4;

    /// Below the size from which a cursor reads ahead.
    private static final int PAGE_ROWS_MAX = 4_000;

    /// Of one page of each list together.
    private static final long PAGES_BYTES_MAX = 4 << 20;

    /// What a list takes without its pages and its key.
    private static final long LIST_BYTES = 256;

    private final StatementAccess statement;
    private final PostingMemory memory;
    private final List<PostingList> lists = new ArrayList<>();
    private final List<RangePostings> ranges = new ArrayList<>();
    private final Postings root;
    private boolean isExact;

    /// Whether some lists do not drive.
    private boolean intersects;

    private int pageRows;
    private int pageRowsMax = PAGE_ROWS_MAX;

    /// Where the next window begins; null after the last.
    private @Nullable ByteSlice position = ByteSlice.EMPTY;

    private Iterator<ByteSlice> window = Collections.emptyIterator();

    /// @param search over index keys, and neither for all rows nor for none
    /// @param expectedRows how many will be asked for; 0 if unknown
    public PostingScan(
            TermSearch search, StatementAccess statement, PostingMemory memory, int expectedRows) {
        this.statement = statement;
        this.memory = memory;
        this.isExact = search.isExact();
        this.pageRows =
                expectedRows == 0
                        ? FIRST_PAGE_ROWS
                        : Math.clamp(expectedRows, SAMPLE_ROWS, PAGE_ROWS_MAX);
        this.root = postingsOf(search.query());
    }

    private Postings postingsOf(TermQuery query) {
        Cancellation.step();
        return switch (query) {
            case TermQuery.Term(ByteSlice prefix) -> {
                memory.take(LIST_BYTES + prefix.length());
                lists.add(new TermPostings(prefix, statement, memory, () -> pageRowsMax));
                yield lists.getLast();
            }
            case TermQuery.Range range -> {
                memory.take(2 * (LIST_BYTES + range.from().length()));
                KeyRange entries = new KeyRange(range.from(), range.to());
                ranges.add(new RangePostings(entries, statement, memory, () -> pageRowsMax));
                lists.add(ranges.getLast());
                yield lists.getLast();
            }
            case TermQuery.And and -> threshold(and.children().size(), and.children());
            case TermQuery.Or or -> threshold(1, or.children());
            case TermQuery.AtLeast some -> threshold(some.count(), some.children());
            case TermQuery.All _, TermQuery.None _ ->
                    throw Check.unreachable("a search for all rows or none reads no index");
        };
    }

    private Postings threshold(int needed, List<TermQuery> queries) {
        intersects |= needed > 1;
        List<Postings> children = new ArrayList<>(queries.size());
        for (TermQuery query : queries) {
            children.add(postingsOf(query));
        }
        return new Threshold(needed, children, !isExact);
    }

    /// Null after the last.
    public @Nullable ByteSlice next() {
        while (!window.hasNext()) {
            if (position == null) {
                return null;
            }
            window = readWindow(position).iterator();
        }
        return window.next();
    }

    /// Whether all rows so far are known to satisfy the condition of the search.
    public boolean isExact() {
        return isExact;
    }

    private List<ByteSlice> readWindow(ByteSlice start) {
        lists.forEach(list -> list.skipTo(start));
        limitPages(start);
        loadRanges();
        int sampleRows = Math.min(SAMPLE_ROWS, pageRowsMax);
        if (intersects) {
            fill(lists, sampleRows, sampleRows);
        }
        root.rank(sampleRows);
        List<PostingList> drivers = new ArrayList<>();
        root.addDrivers(drivers);
        int rows = Math.min(pageRows, pageRowsMax);
        fill(drivers, rows / 2 + 1, rows);
        ByteSlice end = null;
        for (PostingList driver : drivers) {
            ByteSlice reach = driver.reach();
            if (reach != null && (end == null || reach.compareTo(end) < 0)) {
                end = reach;
            }
        }
        position = end;
        pageRows = Math.min(PAGE_ROWS_MAX, PAGE_GROWTH * pageRows);
        return root.rowsBefore(end);
    }

    /// Shares the memory among the lists that have not ended.
    ///
    /// @param reference of typical length
    private void limitPages(ByteSlice reference) {
        long rowBytes = 1;
        for (PostingList list : lists) {
            if (list.reach() != null) {
                rowBytes +=
                        PostingList.ENTRY_BYTES
                                + reference.length()
                                + (list instanceof TermPostings term ? term.prefixBytes() : 0);
            }
        }
        long bytes = Math.min(PAGES_BYTES_MAX, memory.quotaBytes() / 4);
        pageRowsMax = Math.clamp(bytes / rowBytes, PAGE_ROWS_MIN, PAGE_ROWS_MAX);
    }

    private void loadRanges() {
        // Fetching a row that a range would reject costs as much as loading several entries.
        int entries = pageRows <= FIRST_PAGE_ROWS ? pageRows : 2 * pageRows;
        do {
            for (RangePostings range : ranges) {
                range.load(entries);
            }
            entries = Math.min(PAGE_ROWS_MAX, PAGE_GROWTH * entries);
        } while (!root.isReady());
        isExact &= ranges.stream().allMatch(RangePostings::isReady);
    }

    /// Reads `rows` more of each list that has fewer than `rowsMin` in memory.
    private void fill(List<PostingList> some, int rowsMin, int rows) {
        List<TermPostings> terms = new ArrayList<>();
        for (PostingList list : some) {
            Cancellation.step();
            if (list.isReady() && list.reach() != null && list.size() < rowsMin) {
                switch (list) {
                    case TermPostings term -> terms.add(term);
                    case RangePostings range -> range.read(rows);
                }
            }
        }
        TermPostings.readAll(terms, rows, statement);
    }

    /// The first entries of a range; fewer than asked for only if it has no more.
    static List<KeyValue> front(StatementAccess statement, KeyRange range, int rows) {
        return RowCursors.take(statement.scan(range, false, rows), rows);
    }

    @Override
    public void close() {
        memory.close();
    }
}
