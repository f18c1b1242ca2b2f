package io.quorate.sql.exec.coprocessor;

import io.quorate.sql.plan.RuntimeFilter;
import io.quorate.sql.vector.Column;
import org.apache.datasketches.filters.bloomfilter.BloomFilter;

/// Asks a [RuntimeFilter] during one run, as long as that is worth it.
final class RuntimeFilterKernel {
    /// So many rows tell what share passes. Where it is more than a half, rows are cheaper sent than asked.
    private static final int TRIED_ROWS = 2_048;

    private final Column column;
    private final BloomFilter keys;
    private int asked;
    private int passed;

    RuntimeFilterKernel(RuntimeFilter filter, Column[] columns) {
        column = columns[filter.slot()];
        keys = filter.read();
    }

    /// Those of the rows that may have a match; answers how many.
    int select(int[] rows, int count) {
        if (asked >= TRIED_ROWS && passed > asked / 2) {
            return count;
        }
        int kept = 0;
        for (int i = 0; i < count; i++) {
            int row = rows[i];
            if (!column.isNull(row) && keys.query(column.number(row))) {
                rows[kept++] = row;
            }
        }
        asked += count;
        passed += kept;
        return kept;
    }
}
