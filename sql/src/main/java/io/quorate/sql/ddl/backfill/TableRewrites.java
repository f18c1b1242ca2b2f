package io.quorate.sql.ddl.backfill;

import io.quorate.sql.catalog.ColumnDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.statistics.ColumnStatistics;
import io.quorate.sql.catalog.statistics.TableStatistics;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.ast.Expression;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Writes the rows of a table anew, with all index entries, under a number that nobody reads before the
/// change of the schema commits. If this node dies on the way, the table is as it was.
public final class TableRewrites {
    private TableRewrites() {}

    /// Puts `after`, which is taken over, in the place of `before`.
    ///
    /// @param using the values of columns, by number, over the old row; the others keep theirs, cast to a
    ///     new type, and new ones have their default
    public static void rewrite(
            TableDescriptor before,
            TableDescriptor after,
            Map<Integer, Expression> using,
            DdlSession session) {
        List<ColumnDescriptor> columns = new ArrayList<>(after.columns());
        columns.replaceAll(column -> column.withMissing(null));
        TableDescriptor moved =
                after.withColumns(columns, after.nextColumnId())
                        .withStorage(session.changes().newId());
        new Backfill(session).rewrite(before, moved, session.conversion(before, moved, using));
        moved.exclusions().forEach(index -> Backfill.checkExclusion(moved, index, session));
        session.changes().put(moved.withStatistics(keptStatistics(before, after, using)));
    }

    /// The row count, and the statistics of the columns whose values stay the same.
    private static @Nullable TableStatistics keptStatistics(
            TableDescriptor before, TableDescriptor after, Map<Integer, Expression> using) {
        TableStatistics known = after.statistics();
        if (known == null) {
            return null;
        }
        List<ColumnStatistics> kept = new ArrayList<>();
        for (ColumnDescriptor column : after.visibleColumns()) {
            ColumnStatistics statistics = known.column(column.id());
            if (statistics != null
                    && !using.containsKey(column.id())
                    && before.columns()
                            .get(before.positionOf(column.id()))
                            .type()
                            .equals(column.type())) {
                kept.add(statistics);
            }
        }
        return new TableStatistics(known.rows(), known.madeMillis(), kept);
    }
}
