package io.quorate.sql.exec.scan;

import io.quorate.common.env.Cancellation;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.NeededValues;
import io.quorate.sql.row.TableRows;
import io.quorate.txn.internal.Transaction.RowCursor;
import java.util.Arrays;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reads a table in the order of its keys.
public final class TableScanOperator implements Operator {
    private final PlanNode.TableScan node;

    /// Null for the whole table.
    private final @Nullable KeyRange part;

    private final Frame frame;
    private final RowDecoder decoder;
    private final LongValuePrefetch<KeyValue> prefetch;
    private int expectedRows;
    private @Nullable RowCursor cursor;

    public TableScanOperator(PlanNode.TableScan node, Frame frame) {
        this(node, null, frame.run().valueLoads().neededOf(node), frame);
    }

    /// Reads part of a scan that the caller has counted.
    TableScanOperator(
            PlanNode.TableScan node, @Nullable KeyRange part, NeededValues needed, Frame frame) {
        this.node = node;
        this.part = part;
        this.frame = frame;
        this.decoder =
                new RowDecoder(needed, node.table(), null, node.withKey(), node.filter(), frame);
        prefetch = new LongValuePrefetch<>(decoder, frame.run().longValues());
    }

    public static KeyRange rangeOf(PlanNode.TableScan node) {
        TableDescriptor table = node.table().table();
        return Keys.ofIndex(table, table.primary());
    }

    @Override
    public void expect(int rows) {
        expectedRows = rows;
    }

    @Override
    public void cutOff(int slot, Predicate<@Nullable Object> isWanted) {
        decoder.cutOff(slot, isWanted);
    }

    @Override
    public void open() {
        if (frame.admits(node.guard(), Evaluator.NO_ROW)) {
            if (part == null) {
                ScanCounts.ofScan(node, frame);
            }
            cursor =
                    frame.context()
                            .statement()
                            .scan(part == null ? rangeOf(node) : part, false, expectedRows);
        }
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        RowCursor open = cursor;
        if (open == null) {
            return null;
        }
        Supplier<@Nullable KeyValue> rows = open::next;
        for (KeyValue found = prefetch.next(rows); found != null; found = prefetch.next(rows)) {
            Cancellation.step();
            @Nullable Object[] row = decoder.decode(found);
            if (row != null) {
                return row;
            }
        }
        return null;
    }

    @Override
    public long skip(long rows) {
        if (prefetch.hasReadAhead()) {
            return Operator.super.skip(rows);
        }
        long skipped = 0;
        while (cursor != null && skipped < rows) {
            Cancellation.step();
            KeyValue found = cursor.next();
            if (found == null) {
                break;
            }
            skipped += decoder.accepts(found) ? 1 : 0;
        }
        return skipped;
    }

    /// Decodes the row of a table with its long values unread, followed by its key if asked for.
    public static @Nullable Object[] decodeLazily(
            TableRows table, boolean withKey, KeyValue found, Frame frame) {
        @Nullable Object[] row =
                table.decodeLazily(found.key(), found.value(), frame.run().longValues());
        if (!withKey) {
            return row;
        }
        frame.run().wideTargets().note(found.key(), found.value());
        @Nullable Object[] wider = Arrays.copyOf(row, row.length + 1);
        wider[row.length] = found.key();
        return wider;
    }

    @Override
    public void close() {
        RowCursor open = cursor;
        cursor = null;
        prefetch.clear();
        if (open != null) {
            open.close();
        }
    }
}
