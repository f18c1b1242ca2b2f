package io.quorate.sql.ddl.hierarchy;

import io.quorate.common.check.Check;
import io.quorate.sql.algebra.CollatedValue;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.DefinitionBinder;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.Inheritance;
import io.quorate.sql.catalog.part.Partitioning.Bound;
import io.quorate.sql.catalog.part.UnboundText;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.optimize.range.CheckedPartitions;
import io.quorate.sql.parse.Parser;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.stored.CollationNames;
import io.quorate.sql.type.collation.Collation;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Relates partition bounds to CHECK constraints: whether those of a table prove a bound, and which would.
final class BoundChecks {
    private BoundChecks() {}

    /// Whether the constraints of a table show that its rows fit a partition, at every level up to the root.
    ///
    /// @param table the partition, or one below it
    static boolean proveInside(
            TableDescriptor table, TableDescriptor partition, CatalogSession session) {
        Schema schema = session.changes().known();
        List<TableDescriptor> lineage = Hierarchy.lineage(partition, schema);
        for (int level = 1; level < lineage.size(); level++) {
            TableDescriptor parent = lineage.get(level);
            Bound own = boundOf(lineage.get(level - 1));
            List<Bound> bounds =
                    own instanceof Bound.Default
                            ? schema.childrenOf(parent).stream().map(BoundChecks::boundOf).toList()
                            : List.of(own, new Bound.Default());
            if (own instanceof Bound.Hash
                    || possible(table, parent, bounds, session).stream()
                            .anyMatch(number -> number != bounds.indexOf(own))) {
                return false;
            }
        }
        return true;
    }

    /// Whether the constraints of a table show that none of its rows fits a range or list bound of the parent.
    static boolean proveOutside(
            TableDescriptor table, TableDescriptor parent, Bound bound, CatalogSession session) {
        return !possible(table, parent, List.of(bound, new Bound.Default()), session).get(0);
    }

    private static BitSet possible(
            TableDescriptor table,
            TableDescriptor parent,
            List<Bound> bounds,
            CatalogSession session) {
        DefinitionBinder binder = session.definitions();
        Inheritance.Key key =
                Check.present(parent.inheritance().key(), "the parent of a partition has a key");
        TableDescriptor row = Collations.asKeyedBy(table, parent, session.changes().known());
        List<CollatedValue> bound =
                key.keys().stream().map(sql -> binder.bindKey(sql, row)).toList();
        List<Expr> keys = CollatedValue.values(bound);
        List<Expr> checks = new ArrayList<>();
        for (Expr each : keys) {
            if (each instanceof Expr.ColumnRef column
                    && table.columns().get(column.slot()).notNull()) {
                checks.add(new Expr.IsNull(each, true));
            }
        }
        for (CheckDescriptor check : table.checks()) {
            // Unbound text may have meant other values under other settings.
            if (check.validated()
                    && !UnboundText.isMarked(check.expressionSql())
                    && !table.computed().hasUnfitRows()) {
                checks.add(binder.bindCheck(check.expressionSql(), table));
            }
        }
        return CheckedPartitions.of(checks, keys, CollatedValue.map(key.strategy(), bound, bounds));
    }

    /// The constraint that keeps a partition within its range and list bounds once it is detached; null if it has no such
    /// bounds, or its constraints already do that.
    static @Nullable CheckDescriptor replacing(TableDescriptor partition, CatalogSession session) {
        Schema schema = session.changes().known();
        List<TableDescriptor> lineage = Hierarchy.lineage(partition, schema);
        List<String> conditions = new ArrayList<>();
        for (int level = 1; level < lineage.size(); level++) {
            Bound bound = boundOf(lineage.get(level - 1));
            if (!(bound instanceof Bound.Hash)) {
                TableDescriptor above = lineage.get(level);
                String condition = Hierarchy.boundsBelow(above, schema).conditionOf(bound);
                conditions.addFirst(withClassesOf(above, condition, partition, session));
            }
        }
        conditions.removeIf("true"::equals);
        if (conditions.isEmpty() || proveInside(partition, partition, session)) {
            return null;
        }
        Expression condition = session.definitions().parseStored(String.join(" AND ", conditions));
        Set<String> columns = Trees.columnNames(condition);
        return new CheckDescriptor(
                session.changes().newId(),
                new ObjectNames(schema)
                        .chooseConstraint(
                                partition.schema(),
                                partition.name(),
                                columns.size() == 1 ? columns.iterator().next() : "",
                                "check"),
                session.definitions().check(condition, partition));
    }

    /// Returns a condition on the keys of a table above the partition, with COLLATE where the
    /// partition's character classes would change its meaning. Returns `true` if that does not help.
    private static String withClassesOf(
            TableDescriptor above,
            String condition,
            TableDescriptor partition,
            CatalogSession session) {
        Schema schema = session.changes().known();
        DefinitionBinder binder = session.definitions();
        TableDescriptor row = Collations.asKeyedBy(partition, above, schema);
        Predicate<String> keepsMeaning =
                sql -> binder.bindCheck(sql, partition).equals(binder.bindCheck(condition, row));
        if (row.equals(partition) || keepsMeaning.test(condition)) {
            return condition;
        }
        Expression collated =
                Trees.rewrite(
                        binder.parseStored(condition),
                        node -> {
                            ColumnDescriptor keyed =
                                    node instanceof Expression.ColumnReference read
                                            ? row.column(read.last())
                                            : null;
                            return keyed == null || keyed.equals(partition.column(keyed.name()))
                                    ? node
                                    : withCollation(keyed, schema);
                        });
        String sql = binder.check(collated, partition);
        return keepsMeaning.test(sql) ? sql : "true";
    }

    private static Expression withCollation(ColumnDescriptor column, Schema schema) {
        Collation collation = Objects.requireNonNullElse(column.collation(), Collation.DEFAULT);
        return Parser.parseExpression(
                Identifiers.quote(column.name())
                        + " COLLATE "
                        + CollationNames.quoted(collation, schema, List.of()));
    }

    private static Bound boundOf(TableDescriptor partition) {
        return Check.present(partition.inheritance().bound(), "a partition has a bound");
    }
}
