package io.quorate.sql.bind.query;

import io.quorate.sql.algebra.BoundStatement.BoundCheck;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Scope;
import io.quorate.sql.bind.scope.SystemColumns;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.TablePart;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.catalog.part.Partitioning.Partition;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;

/// Binds the conditions that tell the partitions of a table apart.
public final class Partitions {
    private Partitions() {}

    /// A partition as something to read and write: the rows of its table that fit, and no others.
    public static Target target(TablePart part, Binding binding) {
        TableDescriptor table = binding.exposed(part.table());
        BoundCheck fits =
                new BoundCheck(
                        BoundCheck.Kind.PARTITION,
                        part.name(),
                        bound(part.condition(), table, new TableExpressions(binding)));
        List<Target.Seen> columns = new ArrayList<>();
        for (ColumnDescriptor column : part.columns()) {
            int slot = table.positionOf(column.id());
            columns.add(
                    new Target.Seen(
                            column.name(),
                            new Expr.ColumnRef(slot, column.type()),
                            DeclaredType.of(column)));
        }
        return new Target(table, part, columns, List.of(fits), List.of(fits), 0, false, null);
    }

    /// A row that no partition takes is refused.
    static List<BoundCheck> routeOf(TableDescriptor table, TableExpressions expressions) {
        Partitioning partitioning = table.partitioning();
        if (partitioning == null) {
            return List.of();
        }
        List<BoundCheck> routes = new ArrayList<>();
        routes.add(route(table.name(), partitioning.takes(), table, expressions));
        for (TablePart part : TablePart.of(table)) {
            Partitioning parts = part.partition().parts();
            if (parts != null) {
                String condition = "NOT (" + part.condition() + ") OR " + parts.takes();
                routes.add(route(part.name(), condition, table, expressions));
            }
        }
        return routes;
    }

    private static BoundCheck route(
            String name, String condition, TableDescriptor table, TableExpressions expressions) {
        return new BoundCheck(BoundCheck.Kind.ROUTE, name, bound(condition, table, expressions));
    }

    /// A table that is parted tells as `tableoid` in which partition each row is.
    static Scope.Table withOids(
            Scope.Table scanned, Relation relation, TableExpressions expressions) {
        return relation instanceof TableDescriptor table && table.partitioning() != null
                ? scanned.withHidden(
                        List.of(
                                SystemColumns.tableOid(
                                        table,
                                        oid(table, table.partitioning(), expressions),
                                        scanned.alias())))
                : scanned;
    }

    /// The same of a partition.
    static List<Scope.Column> hiddenOf(TablePart part, String alias, TableExpressions expressions) {
        Partitioning parts = part.partition().parts();
        Expr oid = parts == null ? constant(part.oid()) : oid(part.table(), parts, expressions);
        return List.of(SystemColumns.tableOid(part.table(), oid, alias));
    }

    /// That of the partition which takes a row.
    private static Expr oid(
            TableDescriptor table, Partitioning partitioning, TableExpressions expressions) {
        List<Expr> branches = new ArrayList<>();
        for (Partition each : partitioning.partitions()) {
            branches.add(bound(partitioning.conditionOf(each.bound()), table, expressions));
            Partitioning parts = each.parts();
            branches.add(parts == null ? constant(each.oid()) : oid(table, parts, expressions));
        }
        branches.add(Expr.Constant.nullOf(SqlType.OID));
        return branches.size() == 1 ? branches.getFirst() : new Expr.Case(branches, SqlType.OID);
    }

    private static Expr constant(long oid) {
        return new Expr.Constant(oid, SqlType.OID);
    }

    private static Expr bound(
            String condition, TableDescriptor table, TableExpressions expressions) {
        return expressions.check(Parser.parseExpression(condition), table);
    }
}
