package io.quorate.sql.exec.scan;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.memory.StatementMemory;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.plan.IndexAccess.Span;
import io.quorate.sql.row.TableRows;
import io.quorate.txn.internal.Transaction.RowCursor;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lists the [groups][Span#skipTo] of an index once, for a lookup join that searches it by a later
/// column. Each outer row then leads to ranges in every group, which the join reads in batches.
public final class IndexGroups {
    /// The index may have grown since ANALYZE, so this exceeds what the planner accepts.
    private static final int GROUPS_MAX = 4_096;

    private static final long PREFIXES_BYTES_MAX = 1 << 20;

    private final TableRows rows;
    private final IndexAccess access;
    private final Span skipTo;
    private final Frame frame;

    private boolean isRead;

    /// The common prefixes of the groups, ascending; null before they are read, or if there are too many.
    private @Nullable List<ByteSlice> prefixes;

    /// @param access its own span needs no outer row
    public IndexGroups(TableRows rows, IndexAccess access, Span skipTo, Frame frame) {
        this.rows = rows;
        this.access = access;
        this.skipTo = skipTo;
        this.frame = frame;
    }

    /// Reads the groups if one of these outer rows is the first to need them. Returns whether
    /// [#rangesOf] may be called.
    public boolean serves(List<@Nullable Object[]> outerRows) {
        if (!isRead && outerRows.stream().anyMatch(row -> frame.admits(access.guard(), row))) {
            isRead = true;
            prefixes = read();
        }
        return prefixes != null;
    }

    /// Returns how many outer rows lead to about this many ranges; at least 1.
    public int rowsFor(int ranges) {
        return prefixes == null ? 1 : Math.max(1, ranges / Math.max(1, prefixes.size()));
    }

    /// Returns the ranges in which the matches of an outer row lie, ascending and disjoint.
    public List<KeyRange> rangesOf(@Nullable Object[] row) {
        if (!frame.admits(access.guard(), row)) {
            return List.of();
        }
        List<KeyRange> withinGroup = KeyRanges.withinGroup(rows, skipTo, frame, row);
        List<KeyRange> ranges = new ArrayList<>();
        long bytes = 0;
        for (ByteSlice prefix : Check.present(prefixes, "the groups are read")) {
            for (KeyRange within : withinGroup) {
                Cancellation.step();
                ranges.add(KeyRanges.behind(prefix, within));
                bytes += KeyRanges.KEY_BYTES + 2L * ranges.getLast().start().length();
                StatementMemory.need(bytes);
            }
        }
        return ranges;
    }

    /// Reads the first entry of each group. Returns null if there are too many groups.
    private @Nullable List<ByteSlice> read() {
        List<ByteSlice> found = new ArrayList<>();
        long bytes = 0;
        for (KeyRange range : KeyRanges.of(rows, access.spans().getFirst(), frame)) {
            for (ByteSlice prefix = firstPrefix(range);
                    prefix != null;
                    prefix = firstPrefix(after(prefix, range))) {
                found.add(prefix);
                bytes += prefix.length();
                if (found.size() > GROUPS_MAX || bytes > PREFIXES_BYTES_MAX) {
                    return null;
                }
            }
        }
        return found;
    }

    private static KeyRange after(ByteSlice prefix, KeyRange range) {
        return range.intersect(
                new KeyRange(Check.present(prefix.prefixEnd(), "an index has an end"), null));
    }

    /// Returns the prefix of the first group in a range; null if the range has no entry.
    private @Nullable ByteSlice firstPrefix(KeyRange range) {
        if (range.isEmpty()) {
            return null;
        }
        Cancellation.check();
        try (RowCursor entries = frame.context().statement().scan(range, false, 1)) {
            KeyValue first = entries.next();
            if (first == null) {
                return null;
            }
            int end = rows.endOfColumns(skipTo.index(), skipTo.skippedColumns(), first.key());
            return ByteSlice.wrap(first.key().slice(0, end).toByteArray());
        }
    }
}
