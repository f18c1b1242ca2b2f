package io.quorate.sql.exec;

import io.quorate.common.check.Check;
import io.quorate.sql.exec.aggregate.AggregateOperator;
import io.quorate.sql.exec.aggregate.DistinctOperator;
import io.quorate.sql.exec.aggregate.FinalAggregateOperator;
import io.quorate.sql.exec.aggregate.SetOperationOperator;
import io.quorate.sql.exec.aggregate.StreamAggregateOperator;
import io.quorate.sql.exec.constraint.ConstraintChecks;
import io.quorate.sql.exec.dml.DeleteOperator;
import io.quorate.sql.exec.dml.InsertOperator;
import io.quorate.sql.exec.dml.InsteadOperator;
import io.quorate.sql.exec.dml.LockRowsOperator;
import io.quorate.sql.exec.dml.MergeOperator;
import io.quorate.sql.exec.dml.NumberingOperator;
import io.quorate.sql.exec.dml.UpdateOperator;
import io.quorate.sql.exec.dml.UpsertOperator;
import io.quorate.sql.exec.join.BatchedJoinOperator;
import io.quorate.sql.exec.join.HashJoinOperator;
import io.quorate.sql.exec.join.LateralJoinOperator;
import io.quorate.sql.exec.join.LookupJoinOperator;
import io.quorate.sql.exec.join.MergeJoinOperator;
import io.quorate.sql.exec.join.NestedLoopOperator;
import io.quorate.sql.exec.join.OrderedJoinOperator;
import io.quorate.sql.exec.row.CommonOperators;
import io.quorate.sql.exec.row.MaterializeOperator;
import io.quorate.sql.exec.row.RecursiveOperator;
import io.quorate.sql.exec.row.RowOperators;
import io.quorate.sql.exec.row.SetOperators;
import io.quorate.sql.exec.runtime.Evaluators;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.GivenRows;
import io.quorate.sql.exec.runtime.MeasuredOperator;
import io.quorate.sql.exec.runtime.Operator;
import io.quorate.sql.exec.runtime.OperatorFactory;
import io.quorate.sql.exec.runtime.Run;
import io.quorate.sql.exec.scan.GatherOperator;
import io.quorate.sql.exec.scan.GivenOperator;
import io.quorate.sql.exec.scan.IndexScanOperator;
import io.quorate.sql.exec.scan.StagedOperator;
import io.quorate.sql.exec.scan.TableScanOperator;
import io.quorate.sql.exec.scan.ValueLoadOperator;
import io.quorate.sql.exec.scan.VectorScanOperator;
import io.quorate.sql.exec.scan.ViewScanOperator;
import io.quorate.sql.exec.sort.IncrementalSortOperator;
import io.quorate.sql.exec.sort.MergeAppendOperator;
import io.quorate.sql.exec.sort.PageSortOperator;
import io.quorate.sql.exec.sort.SortOperator;
import io.quorate.sql.exec.sort.TopRowsOperator;
import io.quorate.sql.exec.window.WindowOperator;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.RowOrigin;
import io.quorate.sql.plan.explain.Meter;
import io.quorate.sql.row.NeededValues;
import java.util.function.Function;

/// Creates the operator for each kind of plan node.
final class Operators implements OperatorFactory {
    /// For whole statements, which have no [PlanNode.Given].
    static final Operators OF_STATEMENTS =
            new Operators(_ -> {
                throw Check.unreachable("only the tasks of stages are given rows");
            });

    private final Function<RowOrigin, GivenRows> inputs;

    Operators(Function<RowOrigin, GivenRows> inputs) {
        this.inputs = inputs;
    }

    @Override
    public Operator create(PlanNode node, Frame frame) {
        Operator operator = make(node, frame);
        NeededValues needed = frame.run().valueLoads().loadedBehind(node);
        return measured(
                needed == null ? operator : new ValueLoadOperator(operator, node, needed, frame),
                node,
                frame);
    }

    private static Operator measured(Operator operator, PlanNode node, Frame frame) {
        Meter meter = frame.context().meter();
        return meter == null ? operator : new MeasuredOperator(operator, meter, node);
    }

    private Operator make(PlanNode node, Frame frame) {
        PlanNode.Filter split = frame.run().batching().splitScan(node);
        if (split != null) {
            return new RowOperators.FilterOperator(
                    frame.lookingAhead(split, make(split.input(), frame)), split, frame);
        }
        return switch (node) {
            case PlanNode.TableScan scan -> new TableScanOperator(scan, frame);
            case PlanNode.IndexScan scan ->
                    scan.access().kind() == IndexAccess.Kind.NEAREST
                            ? new VectorScanOperator(scan, frame)
                            : new IndexScanOperator(scan, frame);
            case PlanNode.ViewScan scan -> new ViewScanOperator(scan, frame);
            case PlanNode.Values values -> new RowOperators.ValuesOperator(values, frame);
            case PlanNode.FunctionScan scan -> new SetOperators.FunctionScanOperator(scan, frame);
            case PlanNode.Project project ->
                    new RowOperators.ProjectOperator(inputOf(project, frame), project, frame);
            case PlanNode.ProjectSet project ->
                    new SetOperators.ProjectSetOperator(
                            create(project.input(), frame), project, frame);
            case PlanNode.Filter filter ->
                    new RowOperators.FilterOperator(inputOf(filter, frame), filter, frame);
            case PlanNode.HashJoin join -> new HashJoinOperator(join, frame);
            case PlanNode.MergeJoin join -> new MergeJoinOperator(join, frame);
            case PlanNode.OrderedJoin join -> new OrderedJoinOperator(join, frame);
            case PlanNode.NestedLoop join -> new NestedLoopOperator(join, frame);
            case PlanNode.LookupJoin join -> new LookupJoinOperator(join, frame);
            case PlanNode.BatchedJoin join -> new BatchedJoinOperator(join, frame);
            case PlanNode.BatchKeys _ -> new BatchedJoinOperator.KeysOperator(frame);
            case PlanNode.LateralJoin join -> new LateralJoinOperator(join, frame);
            case PlanNode.Aggregate aggregate ->
                    new AggregateOperator(inputOf(aggregate, frame), aggregate, frame);
            case PlanNode.StreamAggregate stream ->
                    new StreamAggregateOperator(inputOf(stream, frame), stream.aggregate(), frame);
            case PlanNode.Materialize materialize -> new MaterializeOperator(materialize, frame);
            case PlanNode.Gather gather -> new GatherOperator(gather, frame);
            case PlanNode.FinalAggregate aggregate -> new FinalAggregateOperator(aggregate, frame);
            case PlanNode.PartialAggregate aggregate ->
                    throw Check.unreachable("regions compute partial aggregates");
            case PlanNode.Staged staged -> new StagedOperator(staged, frame);
            case PlanNode.Given given ->
                    new GivenOperator(inputs.apply(given.origin()), frame.run().longValues());
            case PlanNode.Window window ->
                    new WindowOperator(create(window.input(), frame), window, frame);
            case PlanNode.Sort sort -> new SortOperator(create(sort.input(), frame), sort, frame);
            case PlanNode.IncrementalSort sort ->
                    new IncrementalSortOperator(create(sort.input(), frame), sort, frame);
            case PlanNode.PageSort sort ->
                    new PageSortOperator(create(sort.input(), frame), sort, frame);
            case PlanNode.MergeAppend append -> new MergeAppendOperator(append, frame);
            case PlanNode.Limit limit ->
                    new RowOperators.LimitOperator(create(limit.input(), frame), limit, frame);
            case PlanNode.TopRows top ->
                    new TopRowsOperator(create(top.input(), frame), top, frame);
            case PlanNode.Distinct distinct ->
                    new DistinctOperator(create(distinct.input(), frame), distinct, frame);
            case PlanNode.SetOperation operation -> new SetOperationOperator(operation, frame);
            case PlanNode.With with -> new CommonOperators.WithOperator(with, frame);
            case PlanNode.CommonScan scan -> new CommonOperators.ScanOperator(scan, frame);
            case PlanNode.Recursive recursive -> new RecursiveOperator(recursive, frame);
            case PlanNode.LockRows lock ->
                    new LockRowsOperator(create(lock.input(), frame), lock, frame);
            case PlanNode.Insert insert when InsteadOperator.serves(insert.table()) ->
                    InsteadOperator.of(insert, frame);
            case PlanNode.Update update when InsteadOperator.serves(update.table()) ->
                    InsteadOperator.of(update, frame);
            case PlanNode.Delete delete when InsteadOperator.serves(delete.table()) ->
                    InsteadOperator.of(delete, frame);
            case PlanNode.Insert insert -> {
                Operator input = rowsToInsert(insert, frame);
                PlanNode.OnConflict conflict = insert.conflict();
                yield conflict == null
                        ? new InsertOperator(input, insert, frame)
                        : new UpsertOperator(input, insert, conflict, frame);
            }
            case PlanNode.Update update ->
                    new UpdateOperator(create(update.input(), frame), update, frame);
            case PlanNode.Merge merge ->
                    new MergeOperator(create(merge.input(), frame), merge, frame);
            case PlanNode.Delete delete ->
                    new DeleteOperator(create(delete.input(), frame), delete, frame);
        };
    }

    private Operator inputOf(PlanNode.Single node, Frame frame) {
        return frame.lookingAhead(node, create(node.input(), frame));
    }

    private Operator rowsToInsert(PlanNode.Insert insert, Frame frame) {
        Integer position = frame.run().batching().sequenceColumn(insert);
        return position != null && insert.input() instanceof PlanNode.Project project
                ? measured(
                        new NumberingOperator(inputOf(project, frame), project, position, frame),
                        project,
                        frame)
                : create(insert.input(), frame);
    }

    /// The outermost frame of a run that is no [Execution].
    static Frame frame(ExecutionContext context, Evaluators evaluators, ConstraintChecks checks) {
        return Frame.ofStatement(new Run(context, evaluators, OF_STATEMENTS, checks));
    }
}
