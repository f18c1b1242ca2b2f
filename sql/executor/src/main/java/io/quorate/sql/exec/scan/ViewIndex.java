package io.quorate.sql.exec.scan;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.exec.spill.Workspace;
import io.quorate.sql.type.value.HeapSize;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One statement's hash index over all rows of a system view. A join or a correlated subquery may search for the same rows many
/// times, and each search computes them again. So the index is built once the searches have visited more rows than there are tables.
///
/// The rows can spill. If their positions do not fit in memory, the searches go on.
final class ViewIndex implements SystemView.Scan, Frame.Resource {
    /// The rows that searches may visit in addition, so that a small query builds no index.
    private static final int VISITS_MIN = 1_024;

    private static final int VALUE_BYTES = 128;
    private static final int POSITION_BYTES = 32;

    private final Columns columns;
    private final Workspace workspace;
    private final Map<Value, List<Long>> positions = new HashMap<>();
    private long visits;
    private boolean isClosed;

    /// Null until the index is built, and once it is closed.
    private @Nullable Storage storage;

    /// @param schema -1 if the searches name no schema
    private record Columns(long view, int key, int schema) {}

    private record Value(@Nullable Object key, @Nullable Object schema) {}

    private record Storage(HeldRows rows, Account ofPositions) {}

    private ViewIndex(Columns columns, Workspace workspace) {
        this.columns = columns;
        this.workspace = workspace;
    }

    /// The statement's index for searches like this one, which has values and no patterns.
    static ViewIndex of(SystemView view, SystemView.Search search, Frame frame) {
        Columns columns =
                new Columns(
                        view.oid(),
                        search.key().column(),
                        search.schema() == null ? -1 : search.key().schemaColumn());
        return frame.statement()
                .kept(columns, () -> new ViewIndex(columns, frame.run().workspace()));
    }

    /// Counts a row that a search has looked at.
    void noteVisit() {
        visits++;
    }

    /// The rows with the search's values, in the view's order; null if the caller has to search the view.
    @Nullable Iterable<@Nullable Object[]> find(
            SystemView view, SystemView.Search search, SystemContext context) {
        if (storage == null
                && !isClosed
                && visits > VISITS_MIN + context.schema().objects().tables().size()) {
            storage = new Storage(workspace.holdRows(), workspace.spillable());
            try {
                view.rows().produce(context, this);
            } catch (QuorateException error) {
                close(); // a speculative reader may discard the error, and the index lacks rows
                throw error;
            }
        }
        if (storage == null) {
            return null;
        }
        HeldRows rows = storage.rows();
        List<Long> found = new ArrayList<>();
        for (Object key : search.values()) {
            found.addAll(positions.getOrDefault(new Value(key, search.schema()), List.of()));
        }
        found.sort(null);
        return () -> found.stream().map(rows::get).iterator();
    }

    @Override
    public void add(@Nullable Object[] row) {
        Cancellation.step();
        if (storage == null) {
            return;
        }
        Value value =
                new Value(row[columns.key()], columns.schema() < 0 ? null : row[columns.schema()]);
        List<Long> same = positions.computeIfAbsent(value, _ -> new ArrayList<>(1));
        long bytes = POSITION_BYTES + (same.isEmpty() ? VALUE_BYTES + HeapSize.of(value.key()) : 0);
        if (!storage.ofPositions().tryTake(bytes)) {
            storage.rows().spill();
            if (!storage.ofPositions().tryTake(bytes)) {
                close();
                return;
            }
        }
        same.add(storage.rows().size());
        storage.rows().add(row);
    }

    @Override
    public void close() {
        isClosed = true;
        positions.clear();
        if (storage != null) {
            storage.rows().close();
            storage.ofPositions().close();
            storage = null;
        }
    }
}
