package io.quorate.sql.exec.aggregate;

import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Adds each row to the tables of several grouping sets.
///
/// Where a set is part of the one before it, as in ROLLUP, all rows of a finer group have the same
/// coarser group. That is looked up once and then remembered.
final class SetTables {
    private static final int FIRST_GROUPS = 16;

    private final List<GroupTable> tables;
    private final CallInput[] inputs;

    /// For each table and group, the number of its group in the next table plus one, or 0 if that is
    /// not known. Null for a table whose set does not contain the next.
    private final int[] @Nullable [] coarser;

    /// @param inputs those of all the tables
    SetTables(List<GroupTable> tables, CallInput[] inputs) {
        this.tables = tables;
        this.inputs = inputs;
        coarser = new int[tables.size()][];
        for (int i = 0; i + 1 < tables.size(); i++) {
            if (tables.get(i).set().containsAll(tables.get(i + 1).set())) {
                coarser[i] = new int[FIRST_GROUPS];
            }
        }
    }

    void add(@Nullable Object[] values, @Nullable Object[] row) {
        for (CallInput input : inputs) {
            input.share(row);
        }
        int finer = -1;
        for (int i = 0; i < tables.size(); i++) {
            int[] known = finer < 0 ? null : linksOf(i - 1, finer);
            int group = known == null ? -1 : known[finer] - 1;
            if (group >= 0) {
                tables.get(i).addTo(group, row);
            } else {
                group = tables.get(i).add(values, row);
                if (known != null) {
                    known[finer] = group + 1;
                }
            }
            finer = group;
        }
    }

    /// Returns the links of a table, with room for those of a group.
    private int @Nullable [] linksOf(int table, int group) {
        int[] links = coarser[table];
        if (links != null && group >= links.length) {
            links = Arrays.copyOf(links, 2 * group);
            coarser[table] = links;
        }
        return links;
    }
}
