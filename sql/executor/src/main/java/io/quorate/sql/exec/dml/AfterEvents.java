package io.quorate.sql.exec.dml;

import io.quorate.sql.catalog.part.Deferral;
import io.quorate.sql.catalog.part.TriggerDescriptor.Timing;
import io.quorate.sql.exec.constraint.ConstraintChecks;
import io.quorate.sql.exec.constraint.ConstraintChecks.Pending;
import io.quorate.sql.exec.constraint.DeferredChecks;
import io.quorate.sql.exec.constraint.EventRound;
import io.quorate.sql.exec.constraint.TriggerQueue;
import io.quorate.sql.exec.expression.PlanCompiler;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.nested.TriggerCall;
import io.quorate.sql.nested.TriggerHost;
import io.quorate.sql.plan.PlanNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Runs a statement's queued checks, referential actions and AFTER triggers in PostgreSQL's order: row by row, and by name
/// within a row. The checks between two triggers run as one batch.
public final class AfterEvents implements EventRound.Handler {
    private final Frame frame;
    private final ConstraintChecks checks;
    private final ConstraintChecker checker;

    /// What the remaining checks of the round were last extended by.
    private @Nullable UnaryOperator<Pending> applied;

    private AfterEvents(Frame frame) {
        this.frame = frame;
        checks = frame.run().checks();
        checker = new ConstraintChecker(frame);
    }

    /// Runs the events of the frame's run that are not deferred, and those that they cause.
    public static void endStatement(Frame frame) {
        dropForeignKeysOfReplica(frame);
        runQueued(frame);
    }

    /// As [#endStatement], whatever the replication role is now.
    public static void runQueued(Frame frame) {
        ConstraintChecks checks = frame.run().checks();
        if (checks.size() > 0 || checks.hasTriggers()) {
            new AfterEvents(frame).runAll();
        }
        checks.finish();
    }

    /// Shortens the queue of a COPY by the checks that need not wait for its end.
    public static void endBatch(Frame frame) {
        dropForeignKeysOfReplica(frame);
        ConstraintChecks checks = frame.run().checks();
        DeferredChecks later = frame.context().deferred();
        Set<Pending> done = Collections.newSetFromMap(new IdentityHashMap<>());
        List<Pending> immediate = new ArrayList<>();
        for (Pending check : checks.batch()) {
            if (later == null || !later.isDeferred(check)) {
                immediate.add(check);
            } else if (!checks.hasDeferrableTriggers()) {
                later.add(check);
                done.add(check);
            }
        }
        done.addAll(new ConstraintChecker(frame).checkEarly(immediate));
        checks.endBatch(done::contains);
    }

    /// With `session_replication_role = replica`, foreign keys neither check nor act.
    private static void dropForeignKeysOfReplica(Frame frame) {
        ConstraintChecks checks = frame.run().checks();
        if (checks.size() > 0
                && frame.call() instanceof TriggerHost host
                && host.firesTriggers()
                && host.isReplica()) {
            checks.dropForeignKeys();
        }
    }

    private void runAll() {
        // Duplicate keys and outdated rows are found first.
        frame.context().statement().checkWrites();
        frame.context().statement().endRechecks();
        DeferredChecks later = frame.context().deferred();
        List<Pending> last = new ArrayList<>();
        for (EventRound round = checks.nextRound(); round != null; round = checks.nextRound()) {
            replan(round);
            if (later != null) {
                round.deferTo(later, frame.call());
            } else {
                last.addAll(round.remove(check -> check.deferral() == Deferral.INITIALLY_DEFERRED));
            }
            round.forEachCheck(checker::expect);
            round.run(this);
        }
        last.forEach(checker::expect);
        last.forEach(checker::reach);
        checker.flush();
    }

    /// Extends a round's checks to the partitions that the statement's triggers have added.
    @SuppressWarnings("ReferenceEquality")
    private void replan(EventRound round) {
        UnaryOperator<Pending> replanning = frame.context().onDemandLocks().replanning();
        applied = replanning;
        if (replanning == null) {
            return;
        }
        Set<PlanNode.ChangedTable> compiled = Collections.newSetFromMap(new IdentityHashMap<>());
        round.replaceChecks(check -> {
            Pending extended = replanning.apply(check);
            if (extended != check) {
                renewSnapshotFor(extended);
                if (compiled.add(extended.table())) {
                    frame.run().addEvaluators(PlanCompiler.compile(extended.table()));
                }
            }
            return extended;
        });
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void check(Pending check, EventRound rest) {
        // An earlier trigger of this round may have added partitions too.
        UnaryOperator<Pending> replanning = frame.context().onDemandLocks().replanning();
        Pending extended =
                replanning == null || replanning == applied ? check : replanning.apply(check);
        if (extended != check) {
            frame.run().addEvaluators(PlanCompiler.compile(extended.table()));
            renewSnapshotFor(extended);
            replan(rest);
            List<Pending> remaining = new ArrayList<>(List.of(extended));
            rest.forEachCheck(remaining::add);
            checker.expectInstead(remaining);
        }
        checker.reach(extended);
    }

    /// Lets the search for referring rows see all rows of a table that a trigger has attached. Until then, other transactions could
    /// add rows to that table without locking the referenced keys.
    private void renewSnapshotFor(Pending extended) {
        if (extended instanceof ConstraintChecks.Gone) {
            frame.run().latest().constraints().renewSnapshot();
        }
    }

    @Override
    public void fire(TriggerCall call) {
        checker.flush();
        checks.triggers(frame.run().workspace()).closeTablesOf(call);
        ((TriggerHost) frame.call()).fire(call);
    }

    @Override
    public void end(TriggerQueue.Change change) {
        Triggers.forStatement(change, Timing.AFTER, (TriggerHost) frame.call(), this::fire);
    }
}
