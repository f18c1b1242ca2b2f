package io.quorate.sql.session.copy;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.build.Statements;
import io.quorate.sql.parse.ast.build.Trees;
import java.util.List;

/// Turns the WHERE clause of COPY FROM into a query over one row, whose values are its parameters.
public final class CopyFilter {
    private CopyFilter() {}

    /// The query returns a row if the input row is to be inserted.
    public static Query query(
            Expression condition, TableDescriptor table, List<ColumnDescriptor> columns) {
        Trees.walk(condition, node -> check(node, table, columns));
        return Statements.filterParameters(
                table.name(), columns.stream().map(ColumnDescriptor::name).toList(), condition);
    }

    private static void check(Node node, TableDescriptor table, List<ColumnDescriptor> columns) {
        if (node instanceof Query) {
            throw unsupported("cannot use subquery in COPY FROM WHERE condition", node);
        }
        if (node instanceof Expression.Parameter parameter) {
            throw new QuorateException(
                            ErrorCode.UNDEFINED_PARAMETER,
                            "there is no parameter $" + parameter.number())
                    .withPosition(node.position());
        }
        if (node instanceof Expression.ColumnReference reference) {
            ColumnDescriptor column = table.column(reference.parts().getLast());
            if (column != null && !columns.contains(column)) {
                throw unsupported(
                        "COPY FROM WHERE cannot use column \"%s\", which is not copied"
                                .formatted(column.name()),
                        node);
            }
        }
    }

    private static QuorateException unsupported(String message, Node node) {
        return new QuorateException(ErrorCode.FEATURE_NOT_SUPPORTED, message)
                .withPosition(node.position());
    }
}
