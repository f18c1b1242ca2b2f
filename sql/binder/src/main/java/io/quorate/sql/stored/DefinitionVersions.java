package io.quorate.sql.stored;

import io.quorate.common.version.ClusterFeature;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.ExprVersions;
import io.quorate.sql.catalog.reference.BoundSql;
import io.quorate.sql.parse.ast.DataStatement;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Node;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.parse.ast.TypeName;
import io.quorate.sql.parse.ast.With;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.Types;
import io.quorate.sql.version.RequiredVersion;

/// Keeps a definition out of the catalog while some node could not bind it: that node would fail every statement that
/// needs the definition.
public final class DefinitionVersions {
    private DefinitionVersions() {}

    /// Throws 0A000 if the tree uses a function, operator, type or syntax of a later cluster version.
    public static void check(Node tree, Resolution resolution, int clusterVersion) {
        RequiredVersion.check(
                clusterVersion,
                required -> Trees.walk(tree, node -> add(node, resolution, required)));
    }

    private static void add(Node node, Resolution resolution, RequiredVersion required) {
        Expr value = resolution.values.get(node);
        if (value != null) {
            ExprVersions.addNode(value, required);
        }
        Expr literal = resolution.literals.get(node);
        if (literal != null) {
            ExprVersions.addNode(literal, required);
        }
        switch (node) {
            case TableExpression.TableFunction function ->
                    required.addIf(
                            function.call() instanceof Expression.Cast,
                            ClusterFeature.CAST_IN_FROM);
            case Expression.ColumnReference column ->
                    required.addIf(
                            BoundSql.columnIndex(column.last()) >= 0,
                            ClusterFeature.REPEATED_COLUMN_NAMES);
            case With.Search _, With.Cycle _ ->
                    required.addIf(true, ClusterFeature.SEARCH_AND_CYCLE);
            case Query query -> required.addIf(query.withTies(), ClusterFeature.WITH_TIES);
            case DataStatement.Merge merge ->
                    required.addIf(!merge.returning().isEmpty(), ClusterFeature.MERGE_RETURNING);
            case With.CommonTable table when table.statement() instanceof DataStatement.Merge ->
                    required.addIf(true, ClusterFeature.MERGE_RETURNING);
            case TypeName name -> {
                SqlType type = Types.byName(name.name().last());
                if (type != null && !resolution.userTypes.containsKey(name)) {
                    required.add(type);
                }
            }
            default -> {}
        }
    }
}
