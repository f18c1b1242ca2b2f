package io.quorate.sql.exec.scan;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.plan.IndexAccess.Span;
import io.quorate.sql.row.TableRows;
import io.quorate.txn.internal.StatementAccess;
import io.quorate.txn.internal.Transaction.RowCursor;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Scans ranges of an index, and skips the entries that cannot satisfy [Span#skipTo].
///
/// A *probe* reads the first entries of a group. The cursor then reads only the group's wanted
/// ranges, and the next probe begins behind the group. The more groups it has skipped, the more
/// entries a probe reads first. So if the groups are smaller than the planner thought, the probe
/// stops skipping, and becomes a plain scan.
final class SkipCursor implements RowCursor {
    /// After this many skips, a probe reads one more entry of each group.
    private static final int SKIPS_PER_ENTRY = 4;

    /// Reading this many entries costs about as much as a skip.
    private static final int PROBED_ENTRIES_MAX = 256;

    private static final KeyRange NOTHING = new KeyRange(ByteSlice.EMPTY, ByteSlice.EMPTY);

    private final StatementAccess statement;
    private final TableRows rows;
    private final Span skipTo;
    private final int groupColumns;
    private final Iterator<KeyRange> ranges;

    /// The wanted ranges of any group, without its prefix, by their starts.
    private final NavigableMap<ByteSlice, KeyRange> withinGroup = new TreeMap<>();

    private final boolean reverse;
    private final int expectedRows;

    /// The part of the current range that the probe covers, or the next probe will.
    private KeyRange unread = NOTHING;

    /// The probe or the reader of a group's ranges; null between them.
    private @Nullable RowCursor cursor;

    private boolean isProbing;

    /// The common prefix of the last probed entry's group, and how many of its entries were read.
    private @Nullable ByteSlice group;

    private int probedEntries;
    private long skips;

    /// @param ranges as from [KeyRanges#ranges]
    /// @param withinGroup as from [KeyRanges#withinGroup]
    /// @param expectedRows sizes the first pages; 0 if unknown
    SkipCursor(
            StatementAccess statement,
            TableRows rows,
            Span skipTo,
            List<KeyRange> ranges,
            List<KeyRange> withinGroup,
            boolean reverse,
            int expectedRows) {
        this.statement = statement;
        this.rows = rows;
        this.skipTo = skipTo;
        this.groupColumns = skipTo.skippedColumns();
        this.ranges =
                (withinGroup.isEmpty() ? List.<KeyRange>of() : reverse ? ranges.reversed() : ranges)
                        .iterator();
        withinGroup.forEach(range -> this.withinGroup.put(range.start(), range));
        this.reverse = reverse;
        this.expectedRows = expectedRows;
    }

    @Override
    public @Nullable KeyValue next() {
        while (true) {
            Cancellation.step();
            if (cursor == null) {
                if (unread.isEmpty()) {
                    if (!ranges.hasNext()) {
                        return null;
                    }
                    unread = ranges.next();
                }
                cursor = statement.scan(unread, reverse, probeLength());
                isProbing = true;
            }
            KeyValue found = cursor.next();
            if (found == null) {
                close();
                unread = isProbing ? NOTHING : unread;
            } else if (!isProbing || probe(found.key())) {
                return found;
            }
        }
    }

    private int probeLength() {
        return (int) Math.min(PROBED_ENTRIES_MAX, 1 + skips / SKIPS_PER_ENTRY);
    }

    /// Counts an entry of the probe, skips if it is time to, and returns whether the entry is wanted.
    private boolean probe(ByteSlice key) {
        if (group == null || !key.startsWith(group)) {
            group = key.slice(0, rows.endOfColumns(skipTo.index(), groupColumns, key));
            probedEntries = 0;
        }
        ByteSlice suffix = key.slice(group.length());
        if (++probedEntries >= probeLength()) {
            skip(group, key);
        }
        Map.Entry<ByteSlice, KeyRange> below = withinGroup.floorEntry(suffix);
        return below != null && below.getValue().contains(suffix);
    }

    /// Replaces the probe by a reader of the wanted entries that follow a key in its group.
    private void skip(ByteSlice prefix, ByteSlice key) {
        KeyRange following =
                unread.intersect(
                        reverse
                                ? new KeyRange(prefix, key)
                                : new KeyRange(key.successor(), prefix.prefixEnd()));
        List<KeyRange> wanted = new ArrayList<>();
        for (KeyRange within : withinGroup.values()) {
            Cancellation.step();
            KeyRange range = following.intersect(KeyRanges.behind(prefix, within));
            if (!range.isEmpty()) {
                wanted.add(range);
            }
        }
        close();
        cursor = RangeCursor.of(statement, skipTo.index(), wanted, reverse, expectedRows);
        isProbing = false;
        skips++;
        unread =
                unread.intersect(
                        reverse
                                ? new KeyRange(ByteSlice.EMPTY, prefix)
                                : new KeyRange(
                                        Check.present(prefix.prefixEnd(), "an index has an end"),
                                        null));
    }

    @Override
    public void close() {
        if (cursor != null) {
            cursor.close();
            cursor = null;
        }
    }
}
