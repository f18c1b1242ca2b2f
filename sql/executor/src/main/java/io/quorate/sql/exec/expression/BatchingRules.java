package io.quorate.sql.exec.expression;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.catalog.builtin.BuiltInTrigger;
import io.quorate.sql.catalog.part.TriggerDescriptor.Event;
import io.quorate.sql.catalog.part.TriggerDescriptor.Timing;
import io.quorate.sql.exec.runtime.Batching;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides a plan's [Batching].
final class BatchingRules {
    private static final Set<String> SESSION_STATE_FUNCTIONS =
            Set.of("nextval", "currval", "lastval", "setval", "current_setting", "set_config");

    private BatchingRules() {}

    /// Whether it matters when and how far the node itself runs. A common table may hide anything, and a system view may
    /// show the state of a sequence.
    static boolean hasEffects(PlanNode node) {
        return node instanceof PlanNode.LockRows
                || node instanceof PlanNode.CommonScan
                || node instanceof PlanNode.ViewScan
                || node instanceof PlanNode.Recursive
                || (node instanceof PlanNode.With with
                        && with.tables().stream().anyMatch(PlanNode.CommonPlan::changes));
    }

    /// A plan with such an expression computes nothing ahead: what it sets or writes for one row may change the next.
    static boolean changesSettings(Expr expr) {
        return Exprs.any(
                expr,
                each ->
                        Exprs.callsItself(
                                each,
                                callee ->
                                        callee.name().equals("set_config")
                                                || (callee.runsStatements()
                                                        && callee.volatility()
                                                                == Volatility.VOLATILE)));
    }

    /// Whether it reads or changes a sequence or a setting. No snapshot hides those changes.
    static boolean usesSessionState(Expr expr) {
        return Exprs.any(
                expr,
                each ->
                        each instanceof Expr.Call call
                                && SESSION_STATE_FUNCTIONS.contains(call.callee().name()));
    }

    static boolean usesSessionState(List<Scalar> scalars) {
        return scalars.stream().anyMatch(each -> usesSessionState(each.expr()));
    }

    /// Whether a trigger or RETURNING may use session state between two rows of a change.
    static boolean observesRows(
            PlanNode.ChangedTable table, Event event, @Nullable List<Scalar> returning) {
        if (returning != null
                && returning.stream()
                        .anyMatch(each ->
                                usesSessionState(each.expr()) || Exprs.callsRoutine(each.expr()))) {
            return true;
        }
        return Stream.concat(Stream.of(table.rows().table()), table.keys().tables().stream())
                .flatMap(each -> each.triggers().stream())
                .anyMatch(trigger ->
                        trigger.isForEachRow()
                                && trigger.timing() != Timing.AFTER
                                && trigger.events().contains(event)
                                && BuiltInTrigger.of(trigger) == null);
    }

    /// @param isInputPure whether nothing below the node has side effects
    static boolean looksAhead(PlanNode node, boolean isInputPure) {
        if (node instanceof PlanNode.Project project) {
            return isInputPure && isCorrelated(project.expressions());
        }
        if (node instanceof PlanNode.Filter filter) {
            return isInputPure && isCorrelated(List.of(filter.condition()));
        }
        if (node instanceof PlanNode.Aggregate aggregate) {
            return isInputPure
                    && aggregate.calls().stream().anyMatch(call -> isCorrelated(call.arguments()));
        }
        if (node instanceof PlanNode.StreamAggregate stream) {
            return looksAhead(stream.aggregate(), isInputPure);
        }
        if (node instanceof PlanNode.HashJoin join) {
            return isInputPure
                    && (join.kind() == JoinKind.SEMI || join.kind() == JoinKind.ANTI)
                    && join.left().rows() < join.right().rows()
                    && Stream.concat(join.leftKeys().stream(), join.rightKeys().stream())
                            .allMatch(key -> isRepeatable(key.expr()));
        }
        if (node instanceof PlanNode.LateralJoin join) {
            return isInputPure
                    && join.arguments().stream().allMatch(each -> isRepeatable(each.expr()));
        }
        // An update has read all its rows before it computes one.
        return node instanceof PlanNode.Update update && isCorrelated(update.values());
    }

    /// See [Batching#splitScan]; null for other nodes.
    static PlanNode.@Nullable Filter splitScan(PlanNode node) {
        if (node instanceof PlanNode.TableScan scan
                && scan.filter() != null
                && isCorrelated(List.of(scan.filter()))) {
            return new PlanNode.Filter(
                    new PlanNode.TableScan(
                            scan.table(),
                            scan.alias(),
                            scan.withKey(),
                            null,
                            scan.guard(),
                            scan.rows()),
                    scan.filter(),
                    scan.rows());
        }
        if (node instanceof PlanNode.IndexScan scan
                && scan.access().nearest() == null
                && scan.filter() != null
                && isCorrelated(List.of(scan.filter()))) {
            return new PlanNode.Filter(
                    new PlanNode.IndexScan(
                            scan.table(),
                            scan.alias(),
                            scan.withKey(),
                            scan.access(),
                            null,
                            scan.rows()),
                    scan.filter(),
                    scan.rows());
        }
        return null;
    }

    /// Whether computing it ahead, and then again, changes nothing and reads no table.
    static boolean isRepeatable(Expr expr) {
        return !Exprs.isVolatile(expr)
                && !Exprs.containsSubquery(expr)
                && !Exprs.callsRoutine(expr);
    }

    /// The position of the only expression with side effects, if that is a `nextval` of one sequence; else -1.
    static int sequenceColumn(PlanNode.Project project) {
        if (project.input() instanceof PlanNode.Values values && values.tuples().size() < 2) {
            return -1;
        }
        int position = -1;
        for (int i = 0; i < project.expressions().size(); i++) {
            Expr expr = project.expressions().get(i).expr();
            if (Exprs.hasSideEffects(expr)) {
                if (position >= 0 || !isNextval(expr)) {
                    return -1;
                }
                position = i;
            }
        }
        return position;
    }

    private static boolean isNextval(Expr expr) {
        return (expr instanceof Expr.Cast cast ? cast.operand() : expr) instanceof Expr.Call call
                && call.callee().name().equals("nextval")
                && call.children().stream()
                        .allMatch(each -> Exprs.isRowless(each) && isRepeatable(each));
    }

    private static boolean isCorrelated(List<Scalar> scalars) {
        return scalars.stream()
                .flatMap(scalar -> scalar.subplans().stream())
                .anyMatch(subplan -> !subplan.isIndependent());
    }
}
