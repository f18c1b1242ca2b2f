package io.quorate.sql.exec.dml;

import io.quorate.common.check.Check;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.exec.expression.ExpressionCompiler;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.GroupKey;
import io.quorate.sql.exec.runtime.RowArrays;
import io.quorate.sql.exec.scan.TableScanOperator;
import io.quorate.sql.plan.IndexAccess;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.row.Keys;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Recomputes one row of a locking query from the latest versions of its table rows, as PostgreSQL's
/// EvalPlanQual does. Supports inner joins in which every table is locked.
public final class RowRecheck {

    private final List<KeyValue> latest;
    private final Frame frame;

    private RowRecheck(List<KeyValue> latest, Frame frame) {
        this.latest = latest;
        this.frame = frame;
    }

    public static boolean supportsQuery(PlanNode root) {
        return switch (root) {
            case PlanNode.Project _, PlanNode.Limit _ -> supportsQuery(root.inputs().getFirst());
            case PlanNode.LockRows lock -> supportsLock(lock);
            default -> false;
        };
    }

    /// A sampled table has keys too, although it may not be locked.
    static boolean supportsLock(PlanNode.LockRows lock) {
        return supports(lock.input()) && countTables(lock.input()) <= lock.targets().size();
    }

    private static int countTables(PlanNode node) {
        int own = node.inputs().isEmpty() || node instanceof PlanNode.LookupJoin ? 1 : 0;
        return own + node.inputs().stream().mapToInt(RowRecheck::countTables).sum();
    }

    private static boolean supports(PlanNode node) {
        boolean here =
                switch (node) {
                    case PlanNode.TableScan scan -> scan.withKey();
                    case PlanNode.IndexScan scan -> scan.withKey() && supports(scan.access());
                    case PlanNode.LookupJoin join ->
                            join.kind() == JoinKind.INNER
                                    && join.withKey()
                                    && supports(join.access());
                    case PlanNode.HashJoin join -> join.kind() == JoinKind.INNER;
                    case PlanNode.MergeJoin merge -> merge.join().kind() == JoinKind.INNER;
                    case PlanNode.NestedLoop join -> join.kind() == JoinKind.INNER;
                    case PlanNode.Project _,
                            PlanNode.Filter _,
                            PlanNode.Sort _,
                            PlanNode.IncrementalSort _ ->
                            true;
                    default -> false;
                };
        return here && node.inputs().stream().allMatch(RowRecheck::supports);
    }

    private static boolean supports(IndexAccess access) {
        return access.conditions().stream().noneMatch(Exprs::containsSubquery);
    }

    /// Null if the latest versions no longer satisfy the query.
    static @Nullable Object @Nullable [] of(
            PlanNode.LockRows lock, @Nullable Object[] stale, List<KeyValue> latest, Frame frame) {
        // A self-join also pairs the rows in other ways.
        return new RowRecheck(latest, frame)
                .rows(lock.input())
                .filter(row ->
                        lock.targets().stream()
                                .allMatch(target ->
                                        Objects.equals(
                                                row[target.keySlot()], stale[target.keySlot()])))
                .findFirst()
                .orElse(null);
    }

    private Stream<@Nullable Object[]> rows(PlanNode node) {
        return switch (node) {
            case PlanNode.TableScan scan -> rowsOf(scan.table()).filter(passes(scan.filter()));
            case PlanNode.IndexScan scan ->
                    rowsOf(scan.table())
                            .filter(within(scan.access()))
                            .filter(passes(scan.filter()));
            case PlanNode.LookupJoin join ->
                    pairs(join.input(), _ -> rowsOf(join.table()).filter(passes(join.filter())))
                            .filter(within(join.access()))
                            .filter(passes(join.residual()));
            case PlanNode.HashJoin join ->
                    pairs(
                                    join.left(),
                                    left ->
                                            rows(join.right())
                                                    .filter(right -> keysMatch(join, left, right)))
                            .filter(passes(join.residual()));
            case PlanNode.MergeJoin merge -> rows(merge.join());
            case PlanNode.NestedLoop join ->
                    pairs(join.left(), _ -> rows(join.right())).filter(passes(join.condition()));
            case PlanNode.Project project ->
                    rows(project.input())
                            .<@Nullable Object[]>map(row ->
                                    Evaluator.all(
                                            frame.evaluators(project.expressions()), frame, row));
            case PlanNode.Filter filter -> rows(filter.input()).filter(passes(filter.condition()));
            case PlanNode.Sort _, PlanNode.IncrementalSort _ -> rows(node.inputs().getFirst());
            default -> throw Check.unreachable("only supported plans are rechecked");
        };
    }

    private Stream<@Nullable Object[]> rowsOf(TableRows table) {
        KeyRange range = Keys.ofIndex(table.table(), table.table().primary());
        TableRows allColumns = new TableRows(table.table());
        return latest.stream()
                .filter(row -> range.contains(row.key()))
                .<@Nullable Object[]>map(row -> TableScanOperator.decode(allColumns, true, row));
    }

    private Stream<@Nullable Object[]> pairs(
            PlanNode left, Function<@Nullable Object[], Stream<@Nullable Object[]>> matches) {
        return rows(left)
                .<@Nullable Object[]>flatMap(row ->
                        matches.apply(row)
                                .<@Nullable Object[]>map(match -> RowArrays.joined(row, match)));
    }

    private boolean keysMatch(
            PlanNode.HashJoin join, @Nullable Object[] left, @Nullable Object[] right) {
        SqlType[] types = GroupKey.types(join.keyTypes());
        @Nullable Object[] first = Evaluator.all(frame.evaluators(join.leftKeys()), frame, left);
        @Nullable Object[] second = Evaluator.all(frame.evaluators(join.rightKeys()), frame, right);
        return !GroupKey.hasNull(first)
                && new GroupKey(types, first).equals(new GroupKey(types, second));
    }

    private Predicate<@Nullable Object[]> within(IndexAccess access) {
        Evaluator condition =
                frame.kept(
                        access,
                        () ->
                                ExpressionCompiler.evaluatorOf(
                                        Exprs.and(
                                                Stream.concat(
                                                                access.implied().stream(),
                                                                access.conditions().stream())
                                                        .toList())));
        return row -> condition.holds(frame, row);
    }

    private Predicate<@Nullable Object[]> passes(@Nullable Scalar condition) {
        return row -> frame.passes(condition, row);
    }
}
