package io.quorate.sql.algebra;

import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A statement that reads or changes rows, bound against one schema.
public sealed interface BoundStatement {
    /// Of `$1` and so on; all settled.
    List<SqlType> parameterTypes();

    /// What it returns; empty for a change without RETURNING, and for a query without columns.
    List<OutputColumn> columns();

    /// @param rel gives the columns in order
    /// @param locks whether it locks rows, so that it needs a transaction that may write
    record BoundQuery(
            Rel rel, List<OutputColumn> columns, List<SqlType> parameterTypes, boolean locks)
            implements BoundStatement {}

    /// @param with common tables for all parts of the statement; empty where only the source has some, which
    ///     then holds them itself
    /// @param source new rows, a value per column of the table, defaults and casts done
    /// @param conflict of ON CONFLICT; null unless written
    /// @param reached the table and those that its foreign keys lead to
    /// @param returning over the new row; empty without RETURNING
    record BoundInsert(
            List<Rel.CommonTable> with,
            TableDescriptor table,
            Rel source,
            @Nullable BoundConflict conflict,
            List<BoundTable> reached,
            boolean returns,
            List<Expr> returning,
            List<OutputColumn> columns,
            List<SqlType> parameterTypes)
            implements BoundStatement {}

    /// @param with as in [BoundInsert]
    /// @param source the rows to change: the table's columns, the row's key, then what FROM adds. A row
    ///     that comes more than once is changed once.
    /// @param assignments over the source's row
    /// @param reached as in [BoundInsert]
    /// @param returning over the source's row with the new values in the table's columns, followed by the old values and key
    record BoundUpdate(
            List<Rel.CommonTable> with,
            TableDescriptor table,
            Rel source,
            List<Assignment> assignments,
            List<BoundTable> reached,
            boolean returns,
            List<Expr> returning,
            List<OutputColumn> columns,
            List<SqlType> parameterTypes)
            implements BoundStatement {}

    /// @param with as in [BoundInsert]
    /// @param source as in [BoundUpdate]
    /// @param reached as in [BoundInsert]
    /// @param returning over the source's row
    record BoundDelete(
            List<Rel.CommonTable> with,
            TableDescriptor table,
            Rel source,
            List<BoundTable> reached,
            boolean returns,
            List<Expr> returning,
            List<OutputColumn> columns,
            List<SqlType> parameterTypes)
            implements BoundStatement {}

    /// @param with as in [BoundInsert]
    /// @param source a row of the data source, then the columns of the table and the key of the row that it
    ///     matches, all NULL where it matches none
    /// @param branches over the source's row; of those for a row the first whose condition holds is done
    /// @param reached as in [BoundInsert]
    /// @param returning over the source's row with the values and key that the action leaves, or deletes, followed by the
    ///     action's name, the old values, the old key and the new key
    record BoundMerge(
            List<Rel.CommonTable> with,
            TableDescriptor table,
            Rel source,
            List<MergeBranch> branches,
            List<BoundTable> reached,
            boolean returns,
            List<Expr> returning,
            List<OutputColumn> columns,
            List<SqlType> parameterTypes)
            implements BoundStatement {}

    /// @param matched whether it is for rows that have one of the table, as those of NOT MATCHED BY SOURCE do too
    /// @param condition null for always
    record MergeBranch(boolean matched, @Nullable Expr condition, MergeAction action) {}

    sealed interface MergeAction {
        record Update(List<Assignment> assignments) implements MergeAction {}

        record Delete() implements MergeAction {}

        /// @param row a value per column of the table
        record Insert(List<Expr> row) implements MergeAction {}

        record Nothing() implements MergeAction {}
    }

    /// What an INSERT does about a row that is there already.
    ///
    /// @param arbiters the unique indexes in which it is looked for, the one that holds the rows
    ///     included
    /// @param inferred whether the statement says which; otherwise these are all there are
    /// @param updates whether the row there is updated; otherwise it stays
    /// @param assignments over the row there followed by the one that was to be inserted
    /// @param where as `assignments`; the row is updated only where it holds; null for always
    record BoundConflict(
            List<IndexDescriptor> arbiters,
            boolean inferred,
            boolean updates,
            List<Assignment> assignments,
            @Nullable Expr where) {}

    /// @param position of the column in the table
    record Assignment(int position, Expr value) {}

    /// A CHECK constraint, broken where it is false.
    ///
    /// @param name of the constraint, view or partition that asks for it; of a policy, how messages call it
    record BoundCheck(Kind kind, String name, Expr condition) {
        public BoundCheck(String name, Expr condition) {
            this(Kind.CONSTRAINT, name, condition);
        }

        /// Who asks for it, which messages tell.
        public enum Kind {
            CONSTRAINT,
            VIEW,
            /// The row was to go into a partition.
            PARTITION,
            /// Row-level security, of inserted rows. It must be true.
            INSERT_POLICY,
            /// The same of updated rows.
            UPDATE_POLICY
        }
    }

    /// As [#mapSource], and also for the WITH queries of a change and the subqueries in its other clauses.
    default BoundStatement mapQueries(UnaryOperator<Rel> mapping) {
        return mapParts(mapping, clause -> mapSubqueries(clause, mapping));
    }

    /// Maps the source and the WITH queries of the statement, and the expressions of its other clauses.
    default BoundStatement mapParts(UnaryOperator<Rel> queries, UnaryOperator<Expr> clauses) {
        return map(queries, queries, clauses);
    }

    /// The statement with another relation in the place of its query or of the rows that it changes.
    default BoundStatement mapSource(UnaryOperator<Rel> mapping) {
        return map(mapping, UnaryOperator.identity(), UnaryOperator.identity());
    }

    private static List<Rel.CommonTable> mapTables(
            List<Rel.CommonTable> tables, UnaryOperator<Rel> mapping) {
        return tables.stream()
                .map(each -> new Rel.CommonTable(each.id(), each.name(), mapping.apply(each.rel())))
                .toList();
    }

    private static Expr mapSubqueries(Expr expr, UnaryOperator<Rel> mapping) {
        return Exprs.rewrite(
                expr,
                each ->
                        each instanceof Expr.Subquery subquery
                                ? subquery.withQuery(
                                        mapping.apply(subquery.query()), subquery.type())
                                : each);
    }

    private static List<Assignment> mapAssignments(
            List<Assignment> assignments, UnaryOperator<Expr> mapping) {
        return assignments.stream()
                .map(each -> new Assignment(each.position(), mapping.apply(each.value())))
                .toList();
    }

    private static List<Expr> mapRow(List<Expr> row, UnaryOperator<Expr> mapping) {
        return row.stream().map(mapping).toList();
    }

    private static BoundConflict mapConflict(BoundConflict conflict, UnaryOperator<Expr> mapping) {
        return new BoundConflict(
                conflict.arbiters,
                conflict.inferred,
                conflict.updates,
                mapAssignments(conflict.assignments, mapping),
                conflict.where == null ? null : mapping.apply(conflict.where));
    }

    private static MergeBranch mapBranch(MergeBranch branch, UnaryOperator<Expr> mapping) {
        return new MergeBranch(
                branch.matched,
                branch.condition == null ? null : mapping.apply(branch.condition),
                switch (branch.action) {
                    case MergeAction.Update update ->
                            new MergeAction.Update(mapAssignments(update.assignments, mapping));
                    case MergeAction.Insert insert ->
                            new MergeAction.Insert(mapRow(insert.row, mapping));
                    case MergeAction.Delete _, MergeAction.Nothing _ -> branch.action;
                });
    }

    private BoundStatement map(
            UnaryOperator<Rel> mapping, UnaryOperator<Rel> tables, UnaryOperator<Expr> others) {
        return switch (this) {
            case BoundQuery(Rel rel, var columns, var types, boolean locks) ->
                    new BoundQuery(mapping.apply(rel), columns, types, locks);
            case BoundInsert insert ->
                    new BoundInsert(
                            mapTables(insert.with, tables),
                            insert.table,
                            mapping.apply(insert.source),
                            insert.conflict == null ? null : mapConflict(insert.conflict, others),
                            insert.reached,
                            insert.returns,
                            mapRow(insert.returning, others),
                            insert.columns,
                            insert.parameterTypes);
            case BoundUpdate update ->
                    new BoundUpdate(
                            mapTables(update.with, tables),
                            update.table,
                            mapping.apply(update.source),
                            mapAssignments(update.assignments, others),
                            update.reached,
                            update.returns,
                            mapRow(update.returning, others),
                            update.columns,
                            update.parameterTypes);
            case BoundDelete delete ->
                    new BoundDelete(
                            mapTables(delete.with, tables),
                            delete.table,
                            mapping.apply(delete.source),
                            delete.reached,
                            delete.returns,
                            mapRow(delete.returning, others),
                            delete.columns,
                            delete.parameterTypes);
            case BoundMerge merge ->
                    new BoundMerge(
                            mapTables(merge.with, tables),
                            merge.table,
                            mapping.apply(merge.source),
                            merge.branches.stream().map(each -> mapBranch(each, others)).toList(),
                            merge.reached,
                            merge.returns,
                            mapRow(merge.returning, others),
                            merge.columns,
                            merge.parameterTypes);
        };
    }

    /// Whether rows come back.
    default boolean returnsRows() {
        return switch (this) {
            case BoundQuery query -> true;
            case BoundInsert insert -> insert.returns();
            case BoundUpdate update -> update.returns();
            case BoundDelete delete -> delete.returns();
            case BoundMerge merge -> merge.returns();
        };
    }
}
