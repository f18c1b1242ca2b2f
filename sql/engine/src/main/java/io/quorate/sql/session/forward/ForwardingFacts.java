package io.quorate.sql.session.forward;

import io.quorate.common.env.Shortcut;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.session.forward.KeyLeaders.Home;
import io.quorate.sql.session.runner.Fact;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.internal.Transaction;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Gathers the facts from which `Route` chooses a request. It decides nothing, and leaves out the
/// facts that cannot matter, so that a statement whose keys are here pays little.
///
/// @param hasCursor whether a cursor is open, which a routine could name
/// @param hasUpdatableCursor whether a cursor is open that must learn of deleted and moved rows
record ForwardingFacts(
        ForwardingNode node,
        SessionScope session,
        RequestSender sender,
        BooleanSupplier hasCursor,
        BooleanSupplier hasUpdatableCursor) {
    /// A complete seed up to this size costs no more than a partial one.
    private static final int CHEAP_SEED_BYTES_MAX = 16 << 10;

    boolean isSwitchedOn() {
        return node.isEnabled() && session.settings().forStatements().forwards();
    }

    /// Returns the facts of a statement with a plan.
    ///
    /// @param looksAhead whether it could take later statements of a pipeline along
    Set<Fact> ofStatement(
            Located statement, Schema schema, boolean standsAlone, boolean looksAhead) {
        CompiledPlan plan = statement.plan();
        Home home = statement.home();
        Fact leader = node.leaderOf(home);
        Set<Fact> facts = EnumSet.of(leader);
        boolean mayLeave = looksAhead || leader == Fact.LED_BY_OTHER_NODE;
        boolean hasRoutines =
                leader != Fact.LED_HERE
                        && (plan.mayRunVolatileRoutine() || statement.nested().ranStatements());
        boolean canDelegate = (mayLeave || hasRoutines) && canDelegate(schema);
        Fact.BOUND_TO_SESSION.addIf(mayLeave && !canDelegate, facts);
        if (home != null && leader == Fact.LED_BY_OTHER_NODE) {
            Fact.ROUTINES_RUN_STATEMENTS.addIf(statement.nested().ranStatements(), facts);
            Fact.ROUTINES_WRITE.addIf(statement.nested().writes(), facts);
            Fact.LOCKS_ON_DEMAND.addIf(
                    plan.locks().hasOnDemandMembers() || statement.nested().locksOnDemand(), facts);
            Fact.NEEDS_TIMESTAMP_FROM_LEADER.addIf(
                    node.leaves().leadsOracle(home.node()) && needsTimestamp(plan, standsAlone),
                    facts);
            Fact.COMMIT_BOUND_TO_SESSION.addIf(standsAlone && !canDelegateCommit(), facts);
        }
        if (hasRoutines
                && canDelegate
                && statement.invocation().fitsRequest(plan, schema, session.format())) {
            addRoutineFacts(facts, schema);
        }
        return facts;
    }

    /// Returns the facts of a DO, a CALL, or a statement that is routed by its routines alone.
    Set<Fact> ofRoutine(Invocation invocation, @Nullable CompiledPlan plan, boolean standsAlone) {
        Set<Fact> facts =
                invocation.fitsRequest(plan, session.schema(), session.format())
                        ? ofPart()
                        : EnumSet.noneOf(Fact.class);
        Fact.STANDS_ALONE.addIf(standsAlone, facts);
        Fact.COMMIT_BOUND_TO_SESSION.addIf(standsAlone && !canDelegateCommit(), facts);
        return facts;
    }

    /// Returns the facts of a part of a procedure, which are those of the session.
    Set<Fact> ofPart() {
        Set<Fact> facts = EnumSet.noneOf(Fact.class);
        if (isSwitchedOn() && canDelegate(session.schema())) {
            addRoutineFacts(facts, session.schema());
        }
        return facts;
    }

    private void addRoutineFacts(Set<Fact> facts, Schema schema) {
        SessionTransaction transactions = session.transactions();
        Fact.ALLOWS_ROUTINE_RUN.addIf(
                schema.temporaryNamespace() == null
                        && transactions.deferred().hasDefaultModes()
                        && !transactions.deferred().mayReorderChecks()
                        && !hasCursor.getAsBoolean(),
                facts);
        Transaction open = transactions.active().current();
        Fact.LARGE_TRANSACTION.addIf(
                open != null && node.leaves().completeSeedBytes(open) > CHEAP_SEED_BYTES_MAX,
                facts);
        // After a leaf has come back, the transaction here is open and may hold row locks.
        Fact.ROUTINES_NEED_ROOT.addIf(
                open != null
                        || transactions.active().isReadOnly()
                        || !transactions.channels().listening().isEmpty(),
                facts);
        Fact.OPTIMISTIC_MODE.addIf(transactions.active().lockMode() == LockMode.OPTIMISTIC, facts);
    }

    private boolean canDelegate(Schema schema) {
        return session.transactions().starter().mayForward(schema)
                && !hasUpdatableCursor.getAsBoolean()
                && sender.canDescribeSession()
                && node.env().allows(Shortcut.FORWARD);
    }

    private boolean canDelegateCommit() {
        return session.transactions().channels().mark() == 0
                && !session.transactions().locks().holdsAdvisoryLocks()
                && node.env().allows(Shortcut.FORWARD_COMMIT);
    }

    /// Whether a statement on one key would need a call to the oracle for itself alone, if it ran here.
    private boolean needsTimestamp(CompiledPlan plan, boolean standsAlone) {
        Transaction open = session.transactions().active().current();
        if (open != null && open.startedAt() != null) {
            return false;
        }
        if (plan.isPointQuery()) {
            return !session.transactions().starter().mayReadNewest();
        }
        boolean takesSpare =
                plan.locksOneKey() && !plan.forwardability().isPlainInsert() && !standsAlone;
        return !(takesSpare && node.leaves().expectSpareStart());
    }
}
