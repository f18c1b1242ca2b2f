package io.quorate.sql.exec.scan;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.catalog.DefinitionColumns;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.plan.PlanNode;
import java.util.Collections;
import java.util.Iterator;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads a system view.
public final class ViewScanOperator implements Operator {
    private final PlanNode.ViewScan node;
    private final Frame frame;
    private final ViewRows computed;
    private Iterator<@Nullable Object[]> rows = Collections.emptyIterator();

    private @Nullable DefinitionColumns definitions;
    private @Nullable Stream<@Nullable Object[]> stored;

    public ViewScanOperator(PlanNode.ViewScan node, Frame frame) {
        this.node = node;
        this.frame = frame;
        computed = new ViewRows(node, frame);
    }

    @Override
    public void open() {
        close();
        definitions = DefinitionColumns.of(node.view(), frame.call()::setting);
        rows = computed.open();
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (rows.hasNext() || openStored()) {
            Cancellation.step();
            @Nullable Object[] row =
                    definitions == null ? rows.next() : definitions.show(rows.next());
            if (computed.hasWantedKey(row) && frame.passes(node.filter(), row)) {
                return row;
            }
        }
        return null;
    }

    /// Moves on from the computed rows to the stored ones. False if there are none left.
    private boolean openStored() {
        SystemView.StoredRows source = node.view().storedRows();
        if (source == null || stored != null) {
            return false;
        }
        SystemView.Search search = computed.search();
        Set<Object> oids = search != null && search.key().column() == 0 ? search.values() : null;
        Long oid = oids != null && oids.size() == 1 ? (Long) oids.iterator().next() : null;
        stored =
                oids != null && oids.isEmpty()
                        ? Stream.empty()
                        : StoredViewRows.of(source, frame).read(oid);
        rows = stored.iterator();
        return rows.hasNext();
    }

    @Override
    public void close() {
        computed.close();
        if (stored != null) {
            stored.close();
            stored = null;
        }
        rows = Collections.emptyIterator();
    }
}
