package io.quorate.sql.ddl.backfill;

import io.quorate.sql.catalog.ColumnDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.ast.Expression;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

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
        session.changes().put(moved);
    }
}
