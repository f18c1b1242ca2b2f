package io.quorate.sql.exec.scan;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.exec.runtime.RowOrder;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.exec.spill.Sorter;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.index.inverted.PostingMemory;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Charges the search of an inverted index to its query's workspace.
public final class PostingWorkspace implements PostingMemory {
    private final Workspace workspace;
    private final Account account;
    private final List<Sorter> sorters = new ArrayList<>();

    public PostingWorkspace(Workspace workspace) {
        this.workspace = workspace;
        account = workspace.fixed();
    }

    @Override
    public void take(long bytes) {
        account.take(bytes);
    }

    @Override
    public long quotaBytes() {
        return workspace.quotaBytes();
    }

    @Override
    public Sort newSort() {
        Sorter sorter =
                new Sorter(
                        workspace,
                        new RowOrder(List.of(new SortKey(0, SqlType.BYTEA, false, false))));
        sorters.add(sorter);
        return new Sort() {
            private @Nullable RowSource sorted;

            @Override
            public void add(ByteSlice reference) {
                sorter.add(new Object[] {reference});
            }

            @Override
            public void finish() {
                sorted = sorter.sorted();
            }

            @Override
            public @Nullable ByteSlice next() {
                @Nullable Object[] row = Check.present(sorted, "the input has ended").next();
                return row == null ? null : (ByteSlice) row[0];
            }
        };
    }

    @Override
    public void close() {
        sorters.forEach(Sorter::close);
        account.close();
    }
}
