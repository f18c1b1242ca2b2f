package io.quorate.sql.session.runner;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.exec.CompiledPlan;
import io.quorate.sql.exec.runtime.ExecutionContext;
import io.quorate.sql.plan.explain.Meter;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// A statement that reads or changes rows, with its values. It is planned again whenever the schema changes under it.
public final class RowStatement {
    private static final @Nullable Object[] NO_PARAMETERS = {};

    private final Function<Schema, CompiledPlan> planning;
    private final @Nullable Object[] parameters;
    private final @Nullable Meter meter;
    private @Nullable ToLongFunction<ExecutionContext> body;
    private int rowsMax;
    private boolean canRestart = true;
    private final Set<Fact> facts = EnumSet.noneOf(Fact.class);
    private Set<Fact> forwardingFacts = Set.of();
    private @Nullable CompiledPlan plan;
    private @Nullable Schema plannedFor;
    private @Nullable Route route;
    private @Nullable CompiledPlan routedFor;

    /// @param planning gives a plan that the session's role may run
    /// @param meter measures its operators; null for none
    public RowStatement(
            Function<Schema, CompiledPlan> planning,
            @Nullable Object[] parameters,
            @Nullable Meter meter) {
        this.planning = planning;
        this.parameters = parameters;
        this.meter = meter;
        noteIf(meter != null, Fact.MEASURED);
    }

    public static RowStatement of(Function<Schema, CompiledPlan> planning) {
        return new RowStatement(planning, NO_PARAMETERS, null);
    }

    /// Has other work run in place of the plan, under the plan's locks and again after a conflict. The work may read and write
    /// the plan's table, and returns the number of changed rows.
    public RowStatement executedBy(ToLongFunction<ExecutionContext> work) {
        body = work;
        note(Fact.EXECUTED_BY_CALLER);
        return this;
    }

    @Nullable ToLongFunction<ExecutionContext> body() {
        return body;
    }

    /// Promises that no more than so many rows will be fetched, so that a query locks no others. 0 for all.
    public void stopAfter(int rows) {
        rowsMax = rows;
    }

    /// Adds a fact, after which the route is chosen again.
    public void note(Fact fact) {
        facts.add(fact);
        routedFor = null;
    }

    public void noteIf(boolean holds, Fact fact) {
        if (holds) {
            note(fact);
        }
    }

    public boolean has(Fact fact) {
        return facts.contains(fact);
    }

    /// Replaces the facts that forwarding supplies, which change when the statement moves.
    public void setForwardingFacts(Set<Fact> latest) {
        forwardingFacts = latest;
        routedFor = null;
    }

    /// Returns a new set with all facts of the statement.
    Set<Fact> copyFacts() {
        Set<Fact> all = EnumSet.noneOf(Fact.class);
        all.addAll(facts);
        all.addAll(forwardingFacts);
        return all;
    }

    /// Null unless it was chosen for this plan and all facts so far.
    @Nullable Route routeFor(CompiledPlan current) {
        return routedFor == current ? route : null;
    }

    void setRoute(CompiledPlan current, Route chosen) {
        routedFor = current;
        route = chosen;
    }

    public Route lastRoute() {
        return Check.present(route, "it has run");
    }

    /// False if its parent executes it, as COPY does. It then locks the tables of all its foreign keys beforehand, because a
    /// lock that is taken later may find the plan outdated.
    boolean canRestart() {
        return canRestart;
    }

    void forbidRestart() {
        canRestart = false;
        note(Fact.EXECUTED_BY_CALLER);
    }

    int rowsMax() {
        return rowsMax;
    }

    public CompiledPlan planFor(Schema schema) {
        CompiledPlan chosen = plan;
        if (chosen == null || plannedFor != schema) {
            chosen = planning.apply(schema);
            plan = chosen;
            plannedFor = schema;
        }
        return chosen;
    }

    /// For a statement that ran on another node.
    void ranBy(CompiledPlan generic) {
        plan = generic;
        plannedFor = null;
    }

    /// Null before it is planned.
    public @Nullable CompiledPlan lastPlan() {
        return plan;
    }

    public @Nullable Object[] parameters() {
        return parameters;
    }

    @Nullable Meter meter() {
        return meter;
    }
}
