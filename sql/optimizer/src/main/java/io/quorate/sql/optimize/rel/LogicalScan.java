package io.quorate.sql.optimize.rel;

import io.quorate.sql.optimize.range.TableRead;
import io.quorate.sql.optimize.statistics.HighestValues;
import java.util.List;
import org.apache.calcite.plan.RelOptCluster;
import org.apache.calcite.plan.RelOptTable;
import org.apache.calcite.rel.core.TableScan;
import org.jspecify.annotations.Nullable;

/// A scan of a table or system view. Column pruning moves the filter above it into its [TableRead].
public final class LogicalScan extends TableScan {
    private final TableRead read;
    private final double fetchRows;
    private final HighestValues highestValues;

    LogicalScan(
            RelOptCluster cluster,
            RelOptTable table,
            TableRead read,
            double fetchRows,
            HighestValues highestValues) {
        super(cluster, cluster.traitSet(), List.of(), table);
        this.read = read;
        this.fetchRows = fetchRows;
        this.highestValues = highestValues;
    }

    public TableRead read() {
        return read;
    }

    /// Returns the cost of fetching one of the table's rows behind an index, in rows read.
    public double fetchRows() {
        return fetchRows;
    }

    public HighestValues highestValues() {
        return highestValues;
    }

    public LogicalScan with(TableRead newRead) {
        return new LogicalScan(getCluster(), table, newRead, fetchRows, highestValues);
    }

    /// The scans of a self-join stay apart, because estimates tell tables apart by their scans.
    @Override
    public boolean deepEquals(@Nullable Object other) {
        return this == other;
    }

    @Override
    public int deepHashCode() {
        return getId();
    }
}
