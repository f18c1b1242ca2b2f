package io.quorate.sql.exec.scan;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.exec.runtime.JoinKeys;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.RuntimeFilter;
import io.quorate.sql.row.ColumnSource;
import io.quorate.sql.row.TableRows;
import java.util.ArrayList;
import java.util.List;

/// What joins said of the rows that a [PlanNode.Gather] is to give.
public final class RuntimeFilters {
    /// A region reads as many in the time that it takes to look into a filter's keys.
    private static final double ROWS_MIN = 4_096;

    private final PlanNode.Gather node;
    private final List<RuntimeFilter> filters = new ArrayList<>();

    public RuntimeFilters(PlanNode.Gather node) {
        this.node = node;
    }

    /// @param slot of the fragment's column
    public void add(int slot, JoinKeys keys) {
        ByteSlice filter =
                node.scan().rows() < ROWS_MIN
                                || node.scan() instanceof PlanNode.IndexScan index
                                        && index.isIndexOnly()
                        ? null
                        : keys.filter();
        if (filter != null) {
            filters.add(new RuntimeFilter(slot, filter));
        }
    }

    List<RuntimeFilter> filters() {
        return filters;
    }

    /// The names of the columns that are asked.
    List<String> columns() {
        TableRows table = node.scan().table();
        List<String> names = new ArrayList<>();
        for (RuntimeFilter filter : filters) {
            ColumnSource asked = node.fragment().columns().get(filter.slot());
            int position = 0;
            while (!table.sourceOf(position).equals(asked)) {
                position++;
            }
            names.add(table.table().columns().get(position).name());
        }
        return names;
    }
}
