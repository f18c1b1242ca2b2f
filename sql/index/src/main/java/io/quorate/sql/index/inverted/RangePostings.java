package io.quorate.sql.index.inverted;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.row.TermKeys;
import io.quorate.txn.internal.StatementAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;

/// The entries of a range of terms. They are stored by term, so all must be loaded and sorted before the first row is
/// known. Spills beyond `work_mem`.
final class RangePostings extends PostingList {
    private final StatementAccess statement;
    private final IntSupplier pageRowsMax;
    private final PostingMemory.Sort sorter;
    private KeyRange unloaded;
    private boolean isSorted;

    RangePostings(
            KeyRange entries,
            StatementAccess statement,
            PostingMemory memory,
            IntSupplier pageRowsMax) {
        super(memory);
        this.unloaded = entries;
        this.statement = statement;
        this.pageRowsMax = pageRowsMax;
        this.sorter = memory.newSort();
    }

    /// Loads up to this many more entries.
    void load(int entries) {
        for (int left = entries; left > 0 && !isSorted; ) {
            int rows = Math.min(left, pageRowsMax.getAsInt());
            List<KeyValue> page = PostingScan.front(statement, unloaded, rows);
            for (KeyValue entry : page) {
                // A copy does not keep the entry's page alive.
                byte[] reference = TermKeys.referenceOf(entry.key()).toByteArray();
                sorter.add(ByteSlice.wrap(reference));
            }
            if (page.size() < rows) {
                sorter.finish();
                isSorted = true;
            } else {
                unloaded = new KeyRange(page.getLast().key().successor(), unloaded.end());
            }
            left -= rows;
        }
    }

    @Override
    public boolean isReady() {
        return isSorted;
    }

    @Override
    void read(int rows) {
        ByteSlice first = Check.present(reach(), "a list that has ended is not read");
        List<ByteSlice> references = new ArrayList<>();
        while (references.size() < rows) {
            Cancellation.step();
            ByteSlice reference = sorter.next();
            if (reference == null) {
                break;
            }
            if (reference.compareTo(first) >= 0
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
}
