package io.quorate.sql.exec.scan;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.RowOrder;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.exec.spill.Sorter;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.SqlType;
import io.quorate.txn.internal.Transaction.RowCursor;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The keys of the rows that several indexes lead to, distinct and in the order of the primary key. Spills beyond `work_mem`.
final class IndexUnion implements AutoCloseable {
    private final TableRows rows;
    private final Sorter sorter;
    private final RowSource sorted;
    private @Nullable ByteSlice last;

    /// @param searched the row keys that the access finds in inverted indexes; null after the last
    IndexUnion(
            TableRows rows,
            IndexAccess access,
            Supplier<@Nullable ByteSlice> searched,
            Frame frame,
            @Nullable Object[] outer) {
        this.rows = rows;
        SortKey order = new SortKey(0, SqlType.BYTEA, access.reverse(), false);
        sorter = new Sorter(frame.run().workspace(), new RowOrder(List.of(order)));
        for (IndexDescriptor index : access.indexes()) {
            List<KeyRange> ranges = KeyRanges.ranges(rows, access, index, frame, outer);
            ScanCounts.ofRanges(rows, access, index, ranges.size(), frame);
            try (RowCursor entries =
                    RangeCursor.of(frame.context().statement(), index, ranges, false, 0)) {
                for (KeyValue entry = entries.next(); entry != null; entry = entries.next()) {
                    // A copy does not keep the row's page alive.
                    ByteSlice key =
                            index.primary()
                                    ? ByteSlice.wrap(entry.key().toByteArray())
                                    : rows.rowKeyOf(index, entry.key(), entry.value());
                    sorter.add(new Object[] {rows.referenceOf(key)});
                }
            }
        }
        for (ByteSlice key = searched.get(); key != null; key = searched.get()) {
            sorter.add(new Object[] {rows.referenceOf(key)});
        }
        sorted = sorter.sorted();
    }

    @Nullable ByteSlice next() {
        for (@Nullable Object[] row = sorted.next(); row != null; row = sorted.next()) {
            if (!Objects.equals(row[0], last)) {
                last = (ByteSlice) row[0];
                return rows.rowKeyOf(Check.present(last, "a reference is not NULL"));
            }
        }
        return null;
    }

    @Override
    public void close() {
        sorter.close();
    }
}
