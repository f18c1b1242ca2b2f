package io.quorate.sql.index.inverted;

import io.quorate.common.bytes.ByteSlice;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A sorted list of references that is read in pages. It only moves forward.
abstract sealed class PostingList implements Postings permits TermPostings, RangePostings {
    /// What a reference takes besides the bytes of its key.
    static final int ENTRY_BYTES = 64;

    private final PostingMemory memory;
    private List<ByteSlice> page = List.of();
    private int position;
    private long pageBytes;
    private @Nullable ByteSlice reach = ByteSlice.EMPTY;

    PostingList(PostingMemory memory) {
        this.memory = memory;
    }

    /// Reads up to so many more rows, from [#reach] on.
    abstract void read(int rows);

    /// The rows below this reference are in memory, or passed; null if all are.
    final @Nullable ByteSlice reach() {
        return reach;
    }

    /// How many rows are in memory and not passed.
    final int size() {
        return page.size() - position;
    }

    /// Passes the rows below a reference.
    final void skipTo(ByteSlice reference) {
        while (position < page.size() && page.get(position).compareTo(reference) < 0) {
            position++;
        }
        if (reach != null && reach.compareTo(reference) < 0) {
            reach = reference;
        }
    }

    /// @param isLast whether no row follows
    /// @param prefixBytes what the key of each reference has before it
    final void append(List<ByteSlice> references, boolean isLast, int prefixBytes) {
        List<ByteSlice> longer = new ArrayList<>(size() + references.size());
        longer.addAll(page.subList(position, page.size()));
        longer.addAll(references);
        long bytes = 0;
        for (ByteSlice reference : longer) {
            bytes += ENTRY_BYTES + prefixBytes + reference.length();
        }
        if (bytes > pageBytes) {
            memory.take(bytes - pageBytes);
            pageBytes = bytes;
        }
        page = longer;
        position = 0;
        reach = isLast ? null : references.getLast().successor();
    }

    @Override
    public final Sample rank(int sampleRows) {
        return size() >= sampleRows
                ? new Sample(page.get(position + sampleRows - 1), sampleRows)
                : new Sample(reach, size());
    }

    @Override
    public final void addDrivers(List<PostingList> drivers) {
        drivers.add(this);
    }

    @Override
    public final List<ByteSlice> rowsBefore(@Nullable ByteSlice end) {
        int first = position;
        if (end == null) {
            position = page.size();
        } else {
            skipTo(end);
        }
        return page.subList(first, position);
    }

    /// Checks candidates as far as the rows in memory tell.
    ///
    /// @return the position of the first candidate that is left
    final int retainInMemory(List<ByteSlice> candidates, int first, List<ByteSlice> retained) {
        int next = first;
        for (; next < candidates.size(); next++) {
            ByteSlice candidate = candidates.get(next);
            if (reach != null && candidate.compareTo(reach) >= 0) {
                break;
            }
            skipTo(candidate);
            if (position < page.size() && page.get(position).equals(candidate)) {
                retained.add(candidate);
            }
        }
        return next;
    }
}
