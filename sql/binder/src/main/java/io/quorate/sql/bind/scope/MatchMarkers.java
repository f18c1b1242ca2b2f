package io.quorate.sql.bind.scope;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.build.Trees;
import java.util.ArrayList;
import java.util.List;

/// Marker columns, which tell a matched row of NULLs from the NULLs that an outer join supplies without a match.
public final class MatchMarkers {
    private MatchMarkers() {}

    /// The relation with one more column, which is never NULL. Where possible it repeats a NOT NULL column, because the optimizer
    /// can move only plain columns above an outer join.
    public static Rel appendTo(Rel rel) {
        Rel input = rel instanceof Rel.Project project ? project.input() : rel;
        List<Expr> columns =
                new ArrayList<>(
                        rel instanceof Rel.Project project
                                ? project.expressions()
                                : BoundRel.references(rel));
        columns.add(neverNull(input));
        return new Rel.Project(input, columns);
    }

    private static Expr neverNull(Rel rel) {
        return switch (rel) {
            case Rel.Filter filter -> neverNull(filter.input());
            case Rel.SecuredScan secured -> neverNull(secured.scan());
            case Rel.Join join
                    when join.kind() == Rel.JoinKind.INNER || join.kind() == Rel.JoinKind.LEFT ->
                    neverNull(join.left());
            // An inheritor may drop its parent's NOT NULL.
            case Rel.Scan scan
                    when scan.relation() instanceof TableDescriptor table
                            && (scan.tree() == null || scan.tree().isPartitioned()) ->
                    table.visibleColumns().stream()
                            .filter(ColumnDescriptor::notNull)
                            .<Expr>map(column ->
                                    new Expr.ColumnRef(
                                            table.positionOf(column.id()), column.type()))
                            .findFirst()
                            .orElse(Expr.Constant.TRUE);
            default -> Expr.Constant.TRUE;
        };
    }

    /// Whether a statement has `t`, `t.function`, or a `t.*` that is not an item of a select list. Ignores scopes, since a
    /// needless marker changes no result.
    static boolean namesWholeRow(Node root, Scope.Table table) {
        int[] uses = new int[1];
        Trees.walk(
                root,
                node -> {
                    if (isStarOf(node, table)
                            || (node instanceof Expression.ColumnReference name
                                    && isRowOf(name, table))) {
                        uses[0]++;
                    } else if (node instanceof Query.SelectItem item
                            && isStarOf(item.expression(), table)) {
                        uses[0]--;
                    }
                });
        return uses[0] > 0;
    }

    private static boolean isStarOf(Node node, Scope.Table table) {
        return node instanceof Expression.Star star
                && star.qualifier().equals(List.of(table.alias()));
    }

    private static boolean isRowOf(Expression.ColumnReference name, Scope.Table table) {
        List<String> parts = name.parts();
        return parts.size() == 1
                ? name.last().equals(table.alias())
                : parts.get(parts.size() - 2).equals(table.alias())
                        && table.columns().stream()
                                .noneMatch(column -> column.name().equals(name.last()));
    }
}
