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
import java.util.EnumSet;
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
        Set<Fact> facts = EnumSet.copyOf(statement.facts());
        add(facts, Fact.IN_BLOCK, block.isInBlock());
        add(facts, Fact.IN_TRANSACTION, !block.isFresh() && !block.isAlone());
        add(facts, Fact.READ_ONLY, active.isReadOnly());
        add(
                facts,
                Fact.KEEPS_SNAPSHOT,
                active.isolation() != Isolation.READ_COMMITTED
                        || active.readsPast()
                        || block.level() == TransactionBlock.Level.READING_ROUTINE);
        add(facts, Fact.MAY_READ_STALE, transactions.starter().mayReadStale());
        add(facts, Fact.MAY_READ_NEWEST, transactions.starter().mayReadNewest());
        add(facts, Fact.OPTIMISTIC_MODE, active.lockMode() == LockMode.OPTIMISTIC);
        add(facts, Fact.CHANGES_SCHEMA, active.changesSchema());
        // The others matter only for a change that could commit by itself.
        if (facts.contains(Fact.STANDS_ALONE) && plan.physical().writes()) {
            add(
                    facts,
                    Fact.CONTENDED,
                    plan.contention().isContended() || !env.allows(Shortcut.OPTIMISTIC_FIRST));
            add(facts, Fact.NEEDS_SESSION_TRANSACTION, plan.contention().needsSessionTransaction());
            for (TableDescriptor table : plan.physical().changedTables()) {
                add(facts, Fact.WRITES_TEMPORARY_TABLE, transactions.temporary().has(table));
            }
        }
        return facts;
    }

    private static void add(Set<Fact> facts, Fact fact, boolean holds) {
        if (holds) {
            facts.add(fact);
        }
    }
}
