package io.quorate.sql.session.body;

import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.api.Portal;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.nested.BodyRows;
import io.quorate.sql.session.service.Workspaces;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The rows that a routine loops over. They are fetched in batches, or all at once where later statements would change them.
final class LoopRows implements BodyRows {
    private static final int FIRST_BATCH_ROWS = 10;
    private static final int BATCH_ROWS = 50;

    /// Hands over up to so many rows, all for 0. False if there are no more.
    interface Source {
        boolean fetch(int rowsMax, Portal.RowSink sink);
    }

    private final List<OutputColumn> columns;
    private final Source source;
    private final boolean isPure;
    private final Workspaces workspaces;
    private final Consumer<LoopRows> onClose;
    private final Workspace workspace;
    private HeldRows batch;
    private Iterator<@Nullable Object[]> rows = Collections.emptyIterator();
    private final boolean prefetches;
    private int batchRows = FIRST_BATCH_ROWS;
    private boolean hasMore = true;
    private @Nullable QuorateException failure;

    /// @param isPure whether fetching has no side effects
    /// @param prefetches whether rows are fetched in batches
    LoopRows(
            List<OutputColumn> columns,
            Source source,
            boolean isPure,
            boolean prefetches,
            Workspaces workspaces,
            Consumer<LoopRows> onClose) {
        this.columns = columns;
        this.source = source;
        this.isPure = isPure;
        this.prefetches = prefetches;
        this.workspaces = workspaces;
        this.onClose = onClose;
        workspace = workspaces.open();
        batch = workspace.holdRows();
    }

    @Override
    public List<OutputColumn> columns() {
        return columns;
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        if (!rows.hasNext() && hasMore) {
            fetch(prefetches ? batchRows : 1);
            batchRows = BATCH_ROWS;
        }
        return rows.hasNext() ? rows.next() : null;
    }

    @Override
    public boolean canReadAhead() {
        return isPure || !hasMore;
    }

    /// Fetches all that is left, so that the rows outlive their transaction.
    void materialize() {
        if (hasMore) {
            fetch(0);
        }
    }

    private void fetch(int rowsMax) {
        if (failure != null) {
            throw failure;
        }
        HeldRows next = workspace.holdRows();
        rows.forEachRemaining(next::add);
        batch.close();
        batch = next;
        try {
            hasMore = source.fetch(rowsMax, next::add);
        } catch (QuorateException error) {
            failure = error;
            throw error;
        }
        rows = next.iterator();
    }

    @Override
    public void close() {
        workspaces.close(workspace);
        onClose.accept(this);
    }
}
