package io.quorate.sql.session.forward;

import io.quorate.sql.catalog.Schema;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.Forwardability;
import io.quorate.sql.exec.route.PlanKeys;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.plan.PhysicalPlan;
import io.quorate.sql.session.forward.KeyLeaders.Home;
import io.quorate.sql.session.prepared.StatementPlanner;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.SessionTransaction;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Plans a statement and finds the node that leads its keys. If it uses tables only through its
/// routines, those keys are learned from a run on this node.
final class StatementLocator {
    private final ForwardingNode node;
    private final SessionScope session;
    private final StatementPlanner planner;

    /// The last statement, if it runs here and what its routines use is not noted yet.
    private @Nullable Located observed;

    /// The session's count of its uses when `observed` began.
    private long sessionUsesBefore;

    StatementLocator(ForwardingNode node, SessionScope session, StatementPlanner planner) {
        this.node = node;
        this.session = session;
        this.planner = planner;
    }

    Located locate(Invocation invocation, Schema schema) {
        CompiledPlan generic = planner.genericPlanOf(invocation.handle(), schema);
        if (generic.physical().bySelectivity() != null && generic.physical().pruning() == null) {
            // This spares a local statement estimating its values twice.
            Located early = locatePlan(invocation, generic);
            if (early.isAt(node.env().node())) {
                return early;
            }
        }
        return locateVariant(invocation, generic);
    }

    /// Locates a statement by the variant of its generic plan that suits its values.
    Located locateVariant(Invocation invocation, CompiledPlan generic) {
        return locatePlan(
                invocation, planner.variantOf(generic, invocation.handle(), invocation.values()));
    }

    private Located locatePlan(Invocation invocation, CompiledPlan plan) {
        Forwardability known = plan.forwardability();
        Home home = null;
        if (known.isSuited()) {
            PlanKeys ofRoutines = known.routineKeys();
            PlanKeys keys = ofRoutines == null ? known.keys() : ofRoutines;
            home = node.leaders().of(keys, invocation.values(), session.callsBeforeStatement());
        }
        return new Located(invocation, plan, home, known.nested());
    }

    /// Whether the statement is sent this time. Counts the run, and throws if the session may not run it.
    boolean authorizeAndClaimRun(Located statement, Schema schema) {
        PhysicalPlan physical = planner.authorize(statement.plan()).physical();
        session.transactions().visibleSchema().requireWritable(physical, physical.kind().name());
        return canSend(statement, schema) && statement.plan().forwardability().claimRun();
    }

    /// Predicts the result of [#authorizeAndClaimRun], and changes nothing.
    boolean wouldClaimRun(Located statement, Schema schema) {
        return canSend(statement, schema) && !statement.plan().forwardability().wasRefusedLately();
    }

    private boolean canSend(Located statement, Schema schema) {
        SessionTransaction transactions = session.transactions();
        CompiledPlan plan = statement.plan();
        if (!plan.reads().holdWithoutTemporary(schema)
                || (statement.nested().ranStatements() && schema.temporaryNamespace() != null)
                || (statement.nested().writes() && transactions.active().isReadOnly())) {
            return false;
        }
        // A query locks only the rows that are fetched.
        boolean isFetchedInParts =
                plan.physical().kind() == PhysicalPlan.Kind.SELECT
                        && statement.invocation().rowsMax() > 0;
        if ((plan.physical().writes() || statement.nested().writes())
                && (isFetchedInParts
                        || !transactions.deferred().hasDefaultModes()
                        || transactions.deferred().mayReorderChecks())) {
            return false;
        }
        return statement.invocation().fitsRequest(plan, schema, session.format());
    }

    /// Begins to record the tables and keys of the routines of a statement that runs here.
    void observe(Located statement, Schema schema) {
        if (schema.temporaryNamespace() == null) {
            observed = statement;
            sessionUsesBefore = session.transactions().starter().sessionUses();
            session.nestedTables().start();
        }
    }

    /// Notes the tables that the routines of the last statement used, and their keys unless those were where they were expected.
    void endObservation() {
        Located last = observed;
        if (last == null) {
            return;
        }
        observed = null;
        Forwardability known = last.plan().forwardability();
        List<PlanKeys.Run> runs = session.nestedTables().runs();
        known.noteNested(session.nestedTables().end());
        if (known.nested().ranStatements()
                && session.transactions().starter().sessionUses() > sessionUsesBefore) {
            // A delegate would do the work of the routines in vain.
            known.noteRefusal();
        }
        if (!runs.isEmpty() && known.keys().isEmpty()) {
            CallContext calls = session.callsBeforeStatement();
            Home actual = node.leaders().of(runs, calls);
            if (known.routineKeys() == null || (actual != null && !last.isAt(actual.node()))) {
                known.setRoutineKeys(
                        known.keys().withRoutines(runs, last.invocation().values(), calls));
            }
        }
    }

    /// After an error: the statement may have failed before it reached all its tables.
    void dropObservation() {
        observed = null;
        session.nestedTables().clear();
    }
}
