package io.quorate.sql.session.runner;

import io.quorate.common.env.Env;
import io.quorate.common.env.Shortcut;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.session.transaction.ActiveTransaction;
import io.quorate.sql.session.transaction.SessionTransaction;
import io.quorate.sql.session.transaction.TransactionBlock;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import java.util.Set;

/// Gathers the facts of a statement and its session for [Route#choose]. It decides nothing.
public record Router(SessionTransaction transactions, Env env) {
    /// The statement keeps its route until it has another plan or a new fact.
    public Route route(RowStatement statement, CompiledPlan plan) {
        Route route = statement.routeFor(plan);
        if (route == null) {
            route = Route.choose(plan, factsOf(statement, plan));
            statement.setRoute(plan, route);
        }
        return route;
    }

    private Set<Fact> factsOf(RowStatement statement, CompiledPlan plan) {
        ActiveTransaction active = transactions.active();
        TransactionBlock block = transactions.block();
        Set<Fact> facts = statement.copyFacts();
        Fact.IN_BLOCK.addIf(block.isInBlock(), facts);
        Fact.IN_TRANSACTION.addIf(!block.isFresh() && !block.isAlone(), facts);
        Fact.READ_ONLY.addIf(active.isReadOnly(), facts);
        Fact.KEEPS_SNAPSHOT.addIf(
                active.isolation() != Isolation.READ_COMMITTED
                        || active.readsPast()
                        || block.level() == TransactionBlock.Level.READING_ROUTINE,
                facts);
        Fact.MAY_READ_STALE.addIf(transactions.starter().mayReadStale(), facts);
        Fact.MAY_READ_NEWEST.addIf(transactions.starter().mayReadNewest(), facts);
        Fact.OPTIMISTIC_MODE.addIf(active.lockMode() == LockMode.OPTIMISTIC, facts);
        Fact.CHANGES_SCHEMA.addIf(active.changesSchema(), facts);
        // The others matter only for a change that could commit by itself.
        if (facts.contains(Fact.STANDS_ALONE) && plan.physical().writes()) {
            Fact.CONTENDED.addIf(
                    plan.contention().isContended() || !env.allows(Shortcut.OPTIMISTIC_FIRST),
                    facts);
            Fact.NEEDS_SESSION_TRANSACTION.addIf(
                    plan.contention().needsSessionTransaction(), facts);
            for (TableDescriptor table : plan.physical().changedTables()) {
                Fact.WRITES_TEMPORARY_TABLE.addIf(transactions.temporary().has(table), facts);
            }
        }
        return facts;
    }
}
