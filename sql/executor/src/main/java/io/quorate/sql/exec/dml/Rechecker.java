package io.quorate.sql.exec.dml;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.error.Restart;
import io.quorate.region.api.RegionReply.KeyValue;
import io.quorate.region.api.RowLock;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.TableTree;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.exec.expression.PlanCompiler;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.RowArrays;
import io.quorate.sql.exec.scan.TableScanOperator;
import io.quorate.sql.exec.spill.Account;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.RecheckPlan;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.value.HeapSize;
import io.quorate.txn.api.WaitPolicy;
import io.quorate.txn.internal.StatementAccess;
import io.quorate.txn.internal.StatementAccess.RowState;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Locks the newest versions of rows, and evaluates a [recheck][Rel.Recheck] for those that have changed since the snapshot.
/// A statement does that from its third run on, and a cursor always.
final class Rechecker {
    private final RecheckPlan plan;
    private final Frame frame;
    private final StatementAccess statement;

    /// The keys that [#lock] has found changed. Looked up by key only.
    private final Set<ByteSlice> changed = new HashSet<>();

    private final Account changedKeys;

    private Rechecker(RecheckPlan plan, Frame frame) {
        this.plan = plan;
        this.frame = frame;
        statement = frame.context().statement();
        changedKeys = frame.run().workspace().spillable();
        frame.onClose(changedKeys::close);
    }

    /// Returns null if a changed row is to make the statement run again.
    static @Nullable Rechecker ofRun(@Nullable RecheckPlan plan, Frame frame) {
        return plan != null
                        && plan.mayReplaceRestart()
                        && frame.context().statement().rechecksRows()
                ? new Rechecker(plan, frame)
                : null;
    }

    /// Locks rows in their order, and returns the positions of those that are locked and still exist.
    BitSet lock(List<ByteSlice> keys, RowLock mode, WaitPolicy wait) {
        List<RowState> states = statement.lockLatest(keys, mode, wait);
        BitSet present = new BitSet();
        for (int i = 0; i < keys.size(); i++) {
            present.set(i, states.get(i) != RowState.MISSING);
            if (states.get(i) == RowState.CHANGED && changed.add(keys.get(i))) {
                changedKeys.take(HeapSize.of(keys.get(i)) + HeapSize.MAP_ENTRY);
            }
        }
        return present;
    }

    boolean hasChanged(ByteSlice key) {
        return changed.contains(key);
    }

    /// Returns a row as it follows from the locked versions of its table rows; null if it no longer qualifies.
    ///
    /// @param keys of those table rows
    @Nullable Object @Nullable [] current(@Nullable Object[] row, List<ByteSlice> keys) {
        if (keys.stream().noneMatch(changed::contains)) {
            return row;
        }
        return statement.<@Nullable Object @Nullable []>beforeStatement(() -> {
            List<KeyValue> versions = new ArrayList<>();
            for (ByteSlice key : keys) {
                ByteSlice value =
                        statement.<@Nullable ByteSlice>atLockedVersion(
                                key, () -> statement.get(key));
                if (value == null) {
                    return null;
                }
                versions.add(new KeyValue(key, value));
            }
            @Nullable Object[] current = evaluate(plan, row, versions, frame);
            if (current != null) {
                requireRoutinesAgree(withVersions(plan, row, versions, frame));
            }
            return current;
        });
    }

    /// Ends the run unless the conditions that call a STABLE routine also hold at a snapshot that has the change. At the
    /// statement's snapshot, such a routine would go on picking a job that is taken.
    private void requireRoutinesAgree(@Nullable Object[] row) {
        for (Scalar condition : plannedFor(plan, frame).conditions()) {
            if (callsStableRoutine(condition.expr())
                    && !statement.atLockedVersion(null, () -> frame.passes(condition, row))) {
                throw Restart.NEWER_ROW.error(
                        "could not serialize access: a function in a condition has changed its result");
            }
        }
    }

    /// False beside a subquery, which must keep the snapshot, and beside a call that must not be repeated.
    private static boolean callsStableRoutine(Expr condition) {
        Predicate<Callee> isStable =
                callee -> callee.runsStatements() && callee.volatility() == Volatility.STABLE;
        return Exprs.any(condition, each -> Exprs.callsItself(each, isStable))
                && !Exprs.containsSubquery(condition)
                && !Exprs.isVolatile(condition);
    }

    /// Computes a row again from the given versions of its table rows. Returns null if it no longer qualifies.
    static @Nullable Object @Nullable [] evaluate(
            RecheckPlan plan, @Nullable Object[] outdated, List<KeyValue> versions, Frame frame) {
        RecheckPlan.Planned planned = plannedFor(plan, frame);
        Check.that(outdated.length == planned.values().size(), "a plan keeps its query's columns");
        @Nullable Object[] row = withVersions(plan, outdated, versions, frame);
        for (Scalar condition : planned.conditions()) {
            if (!frame.passes(condition, row)) {
                return null;
            }
        }
        return Evaluator.all(frame.evaluators(planned.values()), frame, row);
    }

    private static @Nullable Object[] withVersions(
            RecheckPlan plan, @Nullable Object[] outdated, List<KeyValue> versions, Frame frame) {
        @Nullable Object[] row = outdated;
        for (int i = 0; i < versions.size(); i++) {
            row = RowArrays.joined(row, decode(plan.tables().get(i), versions.get(i), frame));
        }
        return row;
    }

    private static RecheckPlan.Planned plannedFor(RecheckPlan plan, Frame frame) {
        return frame.statement().kept(plan, () -> compile(plan, frame));
    }

    private static RecheckPlan.Planned compile(RecheckPlan plan, Frame frame) {
        RecheckPlan.Planned planned = plan.planned();
        PlanNode all =
                new PlanNode.Project(
                        new PlanNode.Values(List.of(), List.of(), 0),
                        Stream.concat(planned.conditions().stream(), planned.values().stream())
                                .toList(),
                        0);
        frame.run().addEvaluators(PlanCompiler.compile(List.of(all)));
        return planned;
    }

    /// Returns a stored row as the scan would, followed by its key.
    private static @Nullable Object[] decode(Rel.Scan scan, KeyValue version, Frame frame) {
        TableTree tree = scan.tree();
        if (tree == null) {
            return TableScanOperator.decodeLazily(
                    new TableRows((TableDescriptor) scan.relation()), true, version, frame);
        }
        TableTree.Member member = tree.memberOf(version.key());
        @Nullable Object[] row = new Object[tree.root().columns().size() + 1];
        frame.run().wideTargets().note(version.key(), version.value());
        TreeWriter.copyBack(
                member,
                TableScanOperator.decodeLazily(
                        new TableRows(member.table()), false, version, frame),
                row);
        row[row.length - 1] = version.key();
        return row;
    }
}
