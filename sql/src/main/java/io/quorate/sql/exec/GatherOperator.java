package io.quorate.sql.exec;

import io.quorate.common.env.Cancellation;
import io.quorate.sql.fragment.Fragment;
import io.quorate.sql.fragment.FragmentResult;
import io.quorate.sql.vector.Column;
import org.jspecify.annotations.Nullable;

/// Gives the rows that regions chose, as a scan of the table would.
final class GatherOperator implements Operator {
    private final PlanNode.Gather node;
    private final Frame frame;
    private final int width;
    private final int[] positions;
    private final KeyFilters keyFilters;
    private @Nullable Gathering gathering;

    /// Reads what the regions left to this side.
    private @Nullable Operator scan;

    private @Nullable FragmentResult rows;
    private int row;

    GatherOperator(PlanNode.Gather node, Frame frame) {
        this.node = node;
        this.frame = frame;
        width = node.scan().table().table().columns().size();
        keyFilters = new KeyFilters(node);
        positions = node.positions().stream().mapToInt(Integer::intValue).toArray();
    }

    @Override
    public void restrict(int slot, JoinKeys keys) {
        int column = node.positions().indexOf(slot);
        if (column >= 0
                && node.limit() == null
                && node.fragment().output() instanceof Fragment.Output.Rows given) {
            keyFilters.add(given.slots().get(column), keys);
        }
    }

    @Override
    public void open() {
        gathering = Gathering.start(node, keyFilters, frame);
        if (gathering == null) {
            scan = Operators.create(node.scan(), frame);
            scan.open();
        }
    }

    @Override
    public @Nullable Object @Nullable [] next() {
        while (true) {
            if (rows != null && row < rows.count()) {
                Cancellation.step();
                return row(rows.columns(), row++);
            }
            if (scan != null) {
                @Nullable Object[] found = scan.next();
                if (found != null) {
                    return found;
                }
                scan.close();
                scan = null;
            }
            Gathering.Answer answer = gathering == null ? null : gathering.next();
            if (answer == null) {
                return null;
            }
            rows = answer.result();
            row = 0;
            if (rows == null) {
                scan = new TableScanOperator(node.scan(), answer.range(), frame);
                scan.open();
            }
        }
    }

    private @Nullable Object[] row(Column[] columns, int number) {
        @Nullable Object[] values = new Object[width];
        for (int i = 0; i < positions.length; i++) {
            values[positions[i]] = columns[i].get(number);
        }
        return values;
    }

    @Override
    public void close() {
        if (scan != null) {
            scan.close();
            scan = null;
        }
        if (gathering != null) {
            gathering.close();
            gathering = null;
        }
        rows = null;
    }
}
