package io.quorate.sql.plan;

import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.BoundStatement.BoundCheck;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.GroupingSets;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.algebra.Rel.LockTarget;
import io.quorate.sql.algebra.Rel.SetKind;
import io.quorate.sql.algebra.SortKey;
import io.quorate.sql.algebra.TableTree;
import io.quorate.sql.algebra.WindowCall;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.stored.OutdatedIndexes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.ValueLocales;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// One step of a plan. Its rows are arrays; [#rows] is how many the planner expects.
public sealed interface PlanNode {
    double rows();

    List<PlanNode> inputs();

    /// A step that reads no other.
    sealed interface Leaf extends PlanNode {
        @Override
        default List<PlanNode> inputs() {
            return List.of();
        }
    }

    /// A step over one other.
    sealed interface Single extends PlanNode {
        PlanNode input();

        @Override
        default List<PlanNode> inputs() {
            return List.of(input());
        }
    }

    /// Reads a table, directly or through an index.
    sealed interface Scan extends Leaf {
        TableRows table();

        String alias();

        @Nullable Scalar filter();

        @Nullable PartitionGuard guard();
    }

    /// Every row of a table.
    ///
    /// @param withKey whether the row's key follows its columns
    /// @param guard null unless the table is a partition that may be pruned
    record TableScan(
            TableRows table,
            String alias,
            boolean withKey,
            @Nullable Scalar filter,
            @Nullable PartitionGuard guard,
            double rows)
            implements Scan {}

    /// The rows of a table that an index leads to.
    record IndexScan(
            TableRows table,
            String alias,
            boolean withKey,
            IndexAccess access,
            @Nullable Scalar filter,
            double rows)
            implements Scan {
        @Override
        public @Nullable PartitionGuard guard() {
            return access.guard();
        }

        /// Whether the entries tell all, and no row is looked up.
        public boolean isIndexOnly() {
            return !withKey
                    && !access.index().primary()
                    && !access.checksEntries()
                    && table.isCoveredBy(access.index());
        }
    }

    /// @param search null if it reads the whole view
    /// @param columnConditions conjuncts of the filter that read one column each, and can be tested while rows are computed
    record ViewScan(
            SystemView view,
            String alias,
            @Nullable ViewSearch search,
            List<Scalar> columnConditions,
            @Nullable Scalar filter,
            double rows)
            implements Leaf {}

    record Values(List<List<Scalar>> tuples, List<SqlType> types, double rows) implements Leaf {}

    record FunctionScan(String alias, List<Scalar> calls, boolean ordinality, double rows)
            implements Leaf {}

    record Project(PlanNode input, List<Scalar> expressions, double rows) implements Single {}

    record ProjectSet(PlanNode input, List<Scalar> expressions, double rows) implements Single {}

    record Filter(PlanNode input, Scalar condition, double rows) implements Single {}

    /// @param leftKeys and `rightKeys`: equal by pairs, as values of `keyTypes`; NULL is equal to nothing
    /// @param residual over both rows; null for none
    record HashJoin(
            JoinKind kind,
            PlanNode left,
            PlanNode right,
            List<Scalar> leftKeys,
            List<Scalar> rightKeys,
            List<SqlType> keyTypes,
            @Nullable Scalar residual,
            int leftWidth,
            int rightWidth,
            double rows)
            implements PlanNode {
        @Override
        public List<PlanNode> inputs() {
            return List.of(left, right);
        }
    }

    /// The same join by merging inputs that are ordered by its keys. INNER, LEFT, SEMI or ANTI. It keeps the order of the
    /// left side.
    ///
    /// @param order of both inputs; a slot is a position among the join's keys
    record MergeJoin(HashJoin join, List<SortKey> order, double rows) implements PlanNode {
        @Override
        public List<PlanNode> inputs() {
            return join.inputs();
        }
    }

    /// @param condition over both rows; null for none
    record NestedLoop(
            JoinKind kind,
            PlanNode left,
            PlanNode right,
            @Nullable Scalar condition,
            int leftWidth,
            int rightWidth,
            double rows)
            implements PlanNode {
        @Override
        public List<PlanNode> inputs() {
            return List.of(left, right);
        }
    }

    /// A join that keeps the order of its left side. INNER, LEFT, SEMI or ANTI.
    ///
    /// @param join a [HashJoin] or a [NestedLoop]
    /// @param order of the left side, by which the rows are sorted if the join spills
    record OrderedJoin(PlanNode join, List<SortKey> order, double rows) implements PlanNode {
        @Override
        public List<PlanNode> inputs() {
            return join.inputs();
        }
    }

    /// A join that looks up the rows of a table by values of the left row, for many left rows at once.
    /// INNER, LEFT, SEMI or ANTI.
    ///
    /// @param access its values stand over the left row
    /// @param filter over the table's row alone; null for none
    /// @param residual over both rows; null for none
    record LookupJoin(
            JoinKind kind,
            PlanNode input,
            TableRows table,
            String alias,
            boolean withKey,
            IndexAccess access,
            @Nullable Scalar filter,
            @Nullable Scalar residual,
            double rows)
            implements Single {
        /// The most input rows that are looked up together.
        public static final int BATCH_ROWS = 256;

        /// A range of at least so many rows is read again for each input row.
        public static final int RANGE_ROWS = 64;

        /// As [IndexScan#isIndexOnly].
        public boolean isIndexOnly() {
            return !withKey
                    && !access.index().primary()
                    && !access.checksEntries()
                    && table.isCoveredBy(access.index());
        }
    }

    /// A join whose right side runs once for each batch of left rows, and returns only the matches of their keys.
    /// INNER, LEFT, SEMI or ANTI. It keeps the order of the left side, unless it has a `wholeView`.
    ///
    /// @param right reads the keys as [BatchKeys], and has no side effects
    /// @param leftKeys and `rightKeys` as in [HashJoin]
    /// @param numbersRows whether the only key is the number of the left row instead. `leftKeys` then
    ///     follow it in [BatchKeys], and a right row has it behind its `rightWidth` columns
    /// @param residual over both rows; null for none
    /// @param wholeView the scan within `right` that returns all rows of a system view if it is run without keys; null for none
    record BatchedJoin(
            JoinKind kind,
            PlanNode left,
            PlanNode right,
            @Nullable PlanNode wholeView,
            boolean numbersRows,
            List<Scalar> leftKeys,
            List<Scalar> rightKeys,
            List<SqlType> keyTypes,
            @Nullable Scalar residual,
            int rightWidth,
            double rows)
            implements PlanNode {
        public static final int BATCH_ROWS_MAX = 4_096;

        @Override
        public List<PlanNode> inputs() {
            return List.of(left, right);
        }
    }

    /// The distinct keys without NULLs of the running batch of the nearest [BatchedJoin] that has it on its right side.
    record BatchKeys(int width, double rows) implements Leaf {}

    /// A join whose right side runs once per left row.
    ///
    /// @param grouped computes the right side for all left rows at once; null if there is no such plan
    record LateralJoin(
            JoinKind kind,
            PlanNode left,
            PlanNode right,
            @Nullable LateGroupedPlan grouped,
            List<Scalar> arguments,
            @Nullable Scalar condition,
            int rightWidth,
            double rows)
            implements PlanNode {
        @Override
        public List<PlanNode> inputs() {
            return List.of(left, right);
        }
    }

    record Aggregate(
            PlanNode input,
            List<Scalar> groups,
            List<GroupedCall> calls,
            GroupingSets sets,
            double rows)
            implements Single {}

    /// An aggregate over an input in which the rows of each group are adjacent. It keeps their order.
    record StreamAggregate(Aggregate aggregate, double rows) implements Single {
        @Override
        public PlanNode input() {
            return aggregate.input();
        }
    }

    /// An aggregate with its compiled operands.
    record GroupedCall(
            AggregateCall call,
            List<Scalar> arguments,
            List<Scalar> orderKeys,
            @Nullable Scalar filter) {}

    /// What the regions of a table make of its rows, in the order of its keys.
    ///
    /// @param part what they do, for EXPLAIN
    /// @param scan what is done instead where they cannot: the rows that `part` begins with. An index scan is of one
    ///     ascending range, and of the primary index unless the regions give groups
    /// @param fragment what they are sent, once `arguments` have values, which it has as [io.quorate.sql.algebra.Expr.Correlated]
    /// @param arguments without a row
    /// @param positions in the rows of `scan` of the columns that they give; empty for groups
    /// @param limit how many rows are wanted behind `offset`; null for all
    record Gather(
            PlanNode part,
            Scan scan,
            Fragment fragment,
            List<Scalar> arguments,
            List<Integer> positions,
            @Nullable Scalar limit,
            @Nullable Scalar offset,
            double rows)
            implements Single {
        @Override
        public PlanNode input() {
            return part;
        }
    }

    /// An aggregate as each region computes it of its own rows; it only runs there.
    record PartialAggregate(Aggregate aggregate, double rows) implements Single {
        @Override
        public PlanNode input() {
            return aggregate.input();
        }
    }

    /// Puts together what regions computed.
    ///
    /// @param aggregate the whole, for where they cannot, or it is of no use
    /// @param parts one for each table; several under a UNION ALL
    record FinalAggregate(Aggregate aggregate, List<Gather> parts, double rows)
            implements PlanNode {
        @Override
        public List<PlanNode> inputs() {
            return List.copyOf(parts);
        }
    }

    /// A part of the plan that is carried out by several nodes, in stages.
    ///
    /// @param input what is done, and what is done here where they cannot
    record Staged(PlanNode input, double rows) implements Single {}

    /// Rows that come from outside of the plan.
    record Given(RowOrigin origin, double rows) implements Leaf {}

    /// @param order the directions of `orderKeys`
    /// @param inputWidth of the input's rows, which the calls' values follow
    /// @param presorted whether the input comes by partition and order already
    /// @param runCondition null to read all rows
    record Window(
            PlanNode input,
            List<Scalar> partition,
            List<Scalar> orderKeys,
            List<AggregateCall.Order> order,
            List<FramedCall> calls,
            int inputWidth,
            boolean presorted,
            @Nullable RunCondition runCondition,
            double rows)
            implements Single {}

    /// Ends a window of one partition once a row number or rank exceeds a bound.
    ///
    /// @param call its position among the window's calls
    /// @param bound an integer without a row
    record RunCondition(int call, Scalar bound) {}

    /// A window call with its compiled operands.
    ///
    /// @param startOffset of its frame, without a row; null where it counts nothing
    /// @param endOffset as `startOffset`
    record FramedCall(
            WindowCall call,
            List<Scalar> arguments,
            @Nullable Scalar filter,
            @Nullable Scalar startOffset,
            @Nullable Scalar endOffset) {}

    /// Rows that all invocations of a correlated subquery share. Its input is not correlated.
    ///
    /// @param guard whether one invocation needs them; null for always
    record Materialize(PlanNode input, @Nullable PartitionGuard guard, double rows)
            implements Single {}

    record Sort(PlanNode input, List<SortKey> keys, double rows) implements Single {}

    /// Sorts an input that is ordered by the first `presorted` keys, one group of equal ones after the other.
    ///
    /// @param limit and `offset` are those of a [Limit] above, which reads no further; a null limit is none
    record IncrementalSort(
            PlanNode input,
            List<SortKey> keys,
            int presorted,
            @Nullable Scalar limit,
            @Nullable Scalar offset,
            double rows)
            implements Single {}

    /// Sorts the `limit` rows that follow the first `offset`, and passes the others as they come. Its input is a vector
    /// search, in which some rows may be out of order.
    ///
    /// @param order the directions of `keys`
    /// @param limit and `offset` are without a row
    record PageSort(
            PlanNode input,
            List<Scalar> keys,
            List<AggregateCall.Order> order,
            Scalar limit,
            @Nullable Scalar offset,
            double rows)
            implements Single {}

    /// UNION ALL of inputs that are ordered by the keys, in that order.
    ///
    /// @param ranks of each input: its rows precede those of all inputs with a higher rank, which are opened only then
    record MergeAppend(List<PlanNode> inputs, List<SortKey> keys, List<Integer> ranks, double rows)
            implements PlanNode {
        /// The rank of an input whose rows may lie anywhere in the order.
        public static final int UNRANKED = -1;
    }

    /// @param limit and `offset` are without a row; a null limit is none
    record Limit(PlanNode input, @Nullable Scalar limit, @Nullable Scalar offset, double rows)
            implements Single {}

    /// The first rows by order: a [Sort] and a [Limit] that keeps only what it will return.
    record TopRows(
            PlanNode input, List<SortKey> keys, Scalar limit, @Nullable Scalar offset, double rows)
            implements Single {}

    /// @param sorted whether equal rows are adjacent in the input, whose order is then kept
    record Distinct(
            PlanNode input, List<Integer> slots, List<SqlType> types, boolean sorted, double rows)
            implements Single {}

    record SetOperation(
            SetKind kind,
            boolean all,
            PlanNode left,
            PlanNode right,
            List<SqlType> types,
            double rows)
            implements PlanNode {
        /// Whether it is a UNION ALL.
        public boolean isAppend() {
            return kind == SetKind.UNION && all;
        }

        public SetOperation withInputs(PlanNode newLeft, PlanNode newRight) {
            return new SetOperation(kind, all, newLeft, newRight, types, rows);
        }

        @Override
        public List<PlanNode> inputs() {
            return List.of(left, right);
        }
    }

    /// @param tables computed when first read; those that change rows at the end of the statement where
    ///     nobody reads them
    record With(List<CommonPlan> tables, PlanNode body, double rows) implements PlanNode {
        boolean changes() {
            return tables.stream().anyMatch(CommonPlan::changes);
        }

        @Override
        public List<PlanNode> inputs() {
            return List.of(body);
        }
    }

    /// @param once whether all invocations of the query around it share one execution
    record CommonPlan(int id, String name, PlanNode plan, boolean once) {
        public boolean changes() {
            return plan instanceof Insert || plan instanceof Update || plan instanceof Delete;
        }
    }

    record CommonScan(int id, String name, int width, double rows) implements Leaf {}

    record Recursive(
            int id,
            List<ValueLocales> locales,
            String name,
            boolean all,
            PlanNode base,
            PlanNode step,
            List<SqlType> types,
            double rows)
            implements PlanNode {
        @Override
        public List<PlanNode> inputs() {
            return List.of(base, step);
        }
    }

    /// @param batched whether rows that are certain to be read may be locked together
    /// @param recheck null if a row that has changed since the snapshot always makes the statement run again
    record LockRows(
            PlanNode input,
            List<LockTarget> targets,
            @Nullable RecheckPlan recheck,
            boolean batched,
            double rows)
            implements Single {}

    /// @param conflict null without ON CONFLICT
    /// @param returning null without RETURNING
    record Insert(
            PlanNode input,
            ChangedTable table,
            @Nullable OnConflict conflict,
            @Nullable List<Scalar> returning,
            double rows)
            implements Single {}

    /// @param arbiters the unique indexes to look in
    /// @param inferred whether the statement named them
    /// @param positions of the columns that change, in the order of `values`
    /// @param values over the row there followed by the one to insert, as `filter` is
    /// @param mayRecheck false if a row that has changed since the snapshot always makes DO UPDATE run again
    record OnConflict(
            List<IndexDescriptor> arbiters,
            boolean inferred,
            boolean updates,
            int[] positions,
            List<Scalar> values,
            @Nullable Scalar filter,
            boolean mayRecheck) {}

    /// @param positions of the columns that change, in the order of `values`
    /// @param recheck as in [LockRows]
    record Update(
            PlanNode input,
            @Nullable RecheckPlan recheck,
            ChangedTable table,
            int[] positions,
            List<Scalar> values,
            @Nullable List<Scalar> returning,
            double rows)
            implements Single {}

    /// @param recheck as in [LockRows]
    record Delete(
            PlanNode input,
            @Nullable RecheckPlan recheck,
            ChangedTable table,
            @Nullable List<Scalar> returning,
            double rows)
            implements Single {}

    /// @param branches of those for a row the first whose condition holds is done
    /// @param recheck as in [LockRows], for an input row that has a row of the table
    /// @param keepsTarget whether the input has the table's rows without a match, which are NULL in the last column of the data source
    /// @param sourceWidth the number of the input's columns that precede those of the table
    record Merge(
            PlanNode input,
            int sourceWidth,
            @Nullable RecheckPlan recheck,
            boolean keepsTarget,
            ChangedTable table,
            List<MergeBranch> branches,
            @Nullable List<Scalar> returning,
            double rows)
            implements Single {}

    /// @param matched whether it is for rows with a match, or for those without
    /// @param condition null for always
    record MergeBranch(boolean matched, @Nullable Scalar condition, MergeAction action) {}

    /// Its expressions stand over the input's row.
    sealed interface MergeAction {
        /// @param positions of the columns that change, in the order of `values`
        record Update(int[] positions, List<Scalar> values) implements MergeAction {}

        record Delete() implements MergeAction {}

        record Insert(List<Scalar> row) implements MergeAction {}

        record Nothing() implements MergeAction {}
    }

    /// The table of a change and what its new rows must satisfy.
    ///
    /// @param generated in the order in which they are computed
    /// @param viewChecks what the views that the statement goes through ask of its own new rows
    /// @param keys its foreign keys and those that refer to it
    /// @param members null unless the rows go to, or are in, the tables below it
    record ChangedTable(
            TableRows rows,
            List<GeneratedColumn> generated,
            List<NamedCheck> checks,
            List<NamedCheck> viewChecks,
            TableKeys keys,
            @Nullable Members members) {
        /// Those that hold its rows.
        public Collection<ChangedTable> stored() {
            return members == null ? List.of(this) : members.tables().values();
        }

        /// Lists the hidden columns that hold the expressions and the predicate of an index.
        public List<GeneratedColumn> expressionsOf(IndexDescriptor index) {
            List<ColumnDescriptor> columns = rows.table().columns();
            return generated.stream()
                    .filter(each ->
                            each.hidden() && index.isAbout(columns.get(each.position()).id()))
                    .toList();
        }

        /// Whether writers must search the table for duplicates, because queries avoid a unique
        /// index. They run no user's function on the rows of others.
        public boolean hasOutdatedKeys(IndexDescriptor index) {
            return index.unique()
                    && isAvoided(index)
                    && expressionsOf(index).stream()
                            .noneMatch(each -> Exprs.callsRoutine(each.value().expr()));
        }

        /// Whether queries avoid an index, because its entries may be outdated.
        public boolean isAvoided(IndexDescriptor index) {
            TableDescriptor table = rows.table();
            return OutdatedIndexes.mayBeAvoided(table, index)
                    && expressionsOf(index).stream()
                            .anyMatch(each ->
                                    OutdatedIndexes.isAvoided(table, index, each.value().expr()));
        }
    }

    /// The partitions or inheritors that a change may reach.
    ///
    /// @param keys those of the tree, compiled
    /// @param tables by the number of the member
    /// @param onDemand the numbers of those that are locked only when a row is routed there
    record Members(
            TableTree tree,
            List<Scalar> keys,
            Map<Integer, ChangedTable> tables,
            Set<Integer> onDemand) {}

    /// A column that is computed from the others of its row.
    ///
    /// @param inputs the positions of those that it reads
    record GeneratedColumn(int position, boolean hidden, Scalar value, List<Integer> inputs) {
        /// Whether an update computes the column again. As in PostgreSQL, the column otherwise keeps
        /// its value, which an earlier body of a function may have computed.
        ///
        /// @param isAssigned whether the update sets the column at a position of `table`
        public boolean isComputedBy(IntPredicate isAssigned, TableDescriptor table) {
            // A BEFORE trigger can change any input.
            return table.rewritesUpdates()
                    || isAssigned.test(position)
                    || inputs.stream().anyMatch(isAssigned::test);
        }
    }

    record NamedCheck(BoundCheck.Kind kind, String name, Scalar condition) {}
}
