package io.quorate.sql.algebra;

import io.quorate.sql.algebra.BoundStatement.Assignment;
import io.quorate.sql.algebra.BoundStatement.MergeAction;
import io.quorate.sql.catalog.TableDescriptor;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// How a statement reads stored tables, its subqueries and common table expressions included.
///
/// @param locked the tables under a locking clause such as FOR UPDATE
/// @param readsTrees whether some scan has a [TableTree]
/// @param hasConditionalUpsert whether it has ON CONFLICT DO UPDATE … WHERE, which also locks the rows that it leaves unchanged
public record TableAccess(
        List<TableDescriptor> scanned,
        List<TableDescriptor> locked,
        boolean readsSystemViews,
        boolean readsTrees,
        boolean hasConditionalUpsert) {
    public static final TableAccess NONE =
            new TableAccess(List.of(), List.of(), false, false, false);

    public static TableAccess of(BoundStatement statement) {
        Collector found = new Collector();
        found.statement(statement);
        return new TableAccess(
                List.copyOf(found.scanned.values()),
                List.copyOf(found.locked.values()),
                found.readsSystemViews,
                found.readsTrees,
                found.hasConditionalUpsert);
    }

    /// Whether it locks rows that it may not write, so that no commit would wait for their writers.
    public boolean locksRows() {
        return !locked.isEmpty() || hasConditionalUpsert;
    }

    private static final class Collector {
        private final Map<Long, TableDescriptor> scanned = new TreeMap<>();
        private final Map<Long, TableDescriptor> locked = new TreeMap<>();

        private boolean readsSystemViews;
        private boolean readsTrees;
        private boolean hasConditionalUpsert;

        void statement(BoundStatement statement) {
            switch (statement) {
                case BoundStatement.BoundQuery query -> relation(query.rel());
                case BoundStatement.BoundInsert insert -> {
                    checks(insert.reached());
                    change(insert.with(), insert.source(), insert.returning());
                    if (insert.conflict() != null) {
                        assignments(insert.conflict().assignments());
                        expression(insert.conflict().where());
                        hasConditionalUpsert |= insert.conflict().where() != null;
                    }
                }
                case BoundStatement.BoundUpdate update -> {
                    checks(update.reached());
                    change(update.with(), update.source(), update.returning());
                    assignments(update.assignments());
                }
                case BoundStatement.BoundDelete delete ->
                        change(delete.with(), delete.source(), delete.returning());
                case BoundStatement.BoundMerge merge -> {
                    checks(merge.reached());
                    change(merge.with(), merge.source(), merge.returning());
                    merge.branches().forEach(this::branch);
                }
            }
        }

        private void change(List<Rel.CommonTable> with, Rel source, List<Expr> returning) {
            with.forEach(table -> relation(table.rel()));
            relation(source);
            returning.forEach(this::expression);
        }

        private void checks(List<BoundTable> reached) {
            reached.getFirst().viewChecks().forEach(check -> expression(check.condition()));
        }

        private void branch(BoundStatement.MergeBranch branch) {
            expression(branch.condition());
            switch (branch.action()) {
                case MergeAction.Update update -> assignments(update.assignments());
                case MergeAction.Insert insert -> insert.row().forEach(this::expression);
                case MergeAction.Delete _, MergeAction.Nothing _ -> {}
            }
        }

        private void assignments(List<Assignment> assignments) {
            assignments.forEach(each -> expression(each.value()));
        }

        private void expression(@Nullable Expr expr) {
            if (expr instanceof Expr.Subquery subquery) {
                relation(subquery.query());
            }
            if (expr != null) {
                expr.children().forEach(this::expression);
            }
        }

        private void relation(Rel root) {
            Rels.walk(root, this::visit);
        }

        private void visit(Rel rel) {
            if (rel instanceof Rel.LockRows lock) {
                lock.targets().forEach(target -> locked.put(target.table().oid(), target.table()));
            }
            if (rel instanceof Rel.Change change) {
                statement(change.statement());
            }
            if (rel instanceof Rel.Scan scan && scan.relation() instanceof TableDescriptor table) {
                // Inside a view the same table has no system columns.
                scanned.merge(
                        table.oid(),
                        table,
                        (first, next) -> first.systemColumns().isEmpty() ? next : first);

                readsTrees |= scan.tree() != null;
            } else if (rel instanceof Rel.Scan) {
                readsSystemViews = true;
            }
        }
    }
}
