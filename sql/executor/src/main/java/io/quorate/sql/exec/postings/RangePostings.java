package io.quorate.sql.exec.postings;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.exec.runtime.RowOrder;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.exec.spill.Sorter;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.row.TermKeys;
import io.quorate.sql.type.SqlType;
import io.quorate.txn.internal.StatementAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// The entries of a range of terms. They are stored by term, so all must be loaded and sorted before the first row is
/// known. Spills beyond `work_mem`.
final class RangePostings extends PostingList implements AutoCloseable {
    private final StatementAccess statement;
    private final IntSupplier pageRowsMax;
    private final Sorter sorter;
    private KeyRange unloaded;
    private @Nullable RowSource sorted;

    RangePostings(
            KeyRange entries,
            StatementAccess statement,
            Workspace workspace,
            Account memory,
            IntSupplier pageRowsMax) {
        super(memory);
        this.unloaded = entries;
        this.statement = statement;
        this.pageRowsMax = pageRowsMax;
        this.sorter =
                new Sorter(
                        workspace,
                        new RowOrder(List.of(new SortKey(0, SqlType.BYTEA, false, false))));
    }

    /// Loads up to so many more entries.
    void load(int entries) {
        for (int left = entries; left > 0 && sorted == null; ) {
            int rows = Math.min(left, pageRowsMax.getAsInt());
            List<KeyValue> page = PostingScan.front(statement, unloaded, rows);
            for (KeyValue entry : page) {
                // A copy does not keep the entry's page alive.
                byte[] reference = TermKeys.referenceOf(entry.key()).toByteArray();
                sorter.add(new Object[] {ByteSlice.wrap(reference)});
            }
            if (page.size() < rows) {
                sorted = sorter.sorted();
            } else {
                unloaded = new KeyRange(page.getLast().key().successor(), unloaded.end());
            }
            left -= rows;
        }
    }

    @Override
    public boolean isReady() {
        return sorted != null;
    }

    @Override
    void read(int rows) {
        RowSource source = Check.present(sorted, "a range is loaded before it is read");
        ByteSlice first = Check.present(reach(), "a list that has ended is not read");
        List<ByteSlice> references = new ArrayList<>();
        while (references.size() < rows) {
            Cancellation.step();
            @Nullable Object[] row = source.next();
            if (row == null) {
                break;
            }
            if (row[0] instanceof ByteSlice reference
                    && reference.compareTo(first) >= 0
                    && (references.isEmpty() || !reference.equals(references.getLast()))) {
                references.add(reference);
            }
        }
        append(references, references.size() < rows, 0);
    }

    @Override
    public List<ByteSlice> retain(List<ByteSlice> candidates) {
        List<ByteSlice> retained = new ArrayList<>();
        int next = retainInMemory(candidates, 0, retained);
        while (next < candidates.size()) {
            skipTo(candidates.get(next));
            read(pageRowsMax.getAsInt());
            next = retainInMemory(candidates, next, retained);
        }
        return retained;
    }

    @Override
    public void close() {
        sorter.close();
    }
}
