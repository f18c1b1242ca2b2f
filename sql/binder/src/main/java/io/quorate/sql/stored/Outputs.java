package io.quorate.sql.stored;

import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.Query;
import java.util.List;

/// The select list of a query block, or the RETURNING of a change.
final class Outputs {
    private Outputs() {}

    /// Empty for other nodes.
    static List<Query.SelectItem> of(Node node) {
        return switch (node) {
            case Query.Select select -> select.items();
            case DataStatement change -> change.returning().items();
            default -> List.of();
        };
    }

    static Node with(Node node, List<Query.SelectItem> items) {
        return switch (node) {
            case Query.Select select -> select.withItems(items);
            case DataStatement.Insert insert ->
                    new DataStatement.Insert(
                            insert.with(),
                            insert.table(),
                            insert.alias(),
                            insert.columns(),
                            insert.overriding(),
                            insert.source(),
                            insert.onConflict(),
                            insert.returning().withItems(items),
                            0);
            case DataStatement.Update update ->
                    new DataStatement.Update(
                            update.with(),
                            update.table(),
                            update.assignments(),
                            update.from(),
                            update.where(),
                            update.returning().withItems(items),
                            0);
            case DataStatement.Delete delete ->
                    new DataStatement.Delete(
                            delete.with(),
                            delete.table(),
                            delete.using(),
                            delete.where(),
                            delete.returning().withItems(items),
                            0);
            case DataStatement.Merge merge ->
                    new DataStatement.Merge(
                            merge.with(),
                            merge.table(),
                            merge.source(),
                            merge.on(),
                            merge.branches(),
                            merge.returning().withItems(items),
                            0);
            default -> node;
        };
    }
}
