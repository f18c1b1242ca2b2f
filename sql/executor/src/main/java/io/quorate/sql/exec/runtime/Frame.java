package io.quorate.sql.exec.runtime;

import io.quorate.common.check.Check;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.plan.PartitionGuard;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.plan.Scalar;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One invocation of a plan: the whole statement's, or one of a subquery's for one set of arguments.
/// Used by one thread.
public final class Frame {
    /// Memory or files that are released when an invocation ends.
    public interface Resource {
        void close();
    }

    private final @Nullable Run run;
    private final CallContext call;
    private final @Nullable Frame outer;
    private final @Nullable Object[] arguments;
    // Looked up by key only, never walked. Most frames keep nothing.
    private @Nullable Map<Object, Object> computed;
    private @Nullable List<Resource> resources;
    private @Nullable Invocations series;

    /// Null where they are those of the run.
    private @Nullable Evaluators ownEvaluators;

    /// The one that gave a row last.
    private @Nullable Lookahead lookahead;

    private boolean requiresExactSearches;

    private Frame(
            @Nullable Run run,
            CallContext call,
            @Nullable Frame outer,
            @Nullable Object[] arguments) {
        this.run = run;
        this.call = call;
        this.outer = outer;
        this.arguments = arguments;
    }

    public static Frame ofStatement(Run run) {
        return new Frame(run, run.context().call(), null, new Object[0]);
    }

    /// For expressions that look at nothing but their row, where no statement runs.
    public static Frame ofExpressions(CallContext call) {
        return new Frame(null, call, null, new Object[0]);
    }

    /// For compiled expressions that look at nothing but their arguments, where no statement runs.
    public static Frame ofArguments(
            CallContext call, Evaluators evaluators, @Nullable Object[] arguments) {
        Frame frame = new Frame(null, call, null, arguments);
        frame.ownEvaluators = evaluators;
        return frame;
    }

    /// For a subquery invoked from this frame.
    public Frame invoke(@Nullable Object[] newArguments) {
        return new Frame(run, call, this, newArguments);
    }

    /// As [#invoke(Object[])], for one of a series.
    public Frame invoke(@Nullable Object[] newArguments, @Nullable Invocations newSeries) {
        Frame invocation = invoke(newArguments);
        invocation.series = newSeries;
        return invocation;
    }

    /// The series that this invocation belongs to; null if nothing is known of later ones.
    public @Nullable Invocations series() {
        return series;
    }

    /// Another invocation of the same plan.
    public Frame withArguments(@Nullable Object[] newArguments) {
        return new Frame(run, call, outer, newArguments);
    }

    /// The series of a plan that is invoked for this row and those after it; null if they are not known.
    ///
    /// @param newArguments without side effects
    public @Nullable Invocations seriesFrom(@Nullable Object[] row, Evaluator[] newArguments) {
        // A cursor's later rows depend on the settings at their FETCH.
        return lookahead == null || run().view() != null
                ? null
                : lookahead.invocationsOf(newArguments, row);
    }

    /// Makes the vector scans that this invocation opens from now on read their tables, and so return no row out of order.
    public void requireExactSearches() {
        requiresExactSearches = true;
    }

    public boolean requiresExactSearches() {
        return requiresExactSearches;
    }

    void setLookahead(Lookahead newLookahead) {
        lookahead = newLookahead;
    }

    /// The input of a node, behind a [Lookahead] if the node can use one.
    public Operator lookingAhead(PlanNode node, Operator input) {
        Batching batching = run().batching();
        return batching.looksAhead(node)
                ? new Lookahead(input, this, batching.looksAheadOnlyIfDrained(node))
                : input;
    }

    public Run run() {
        return Check.present(run, "a statement runs where tables are read");
    }

    public ExecutionContext context() {
        return run().context();
    }

    /// What functions find of their session.
    public CallContext call() {
        return call;
    }

    /// A new operator that runs the node in this invocation.
    public Operator operator(PlanNode node) {
        return run().operators().create(node, this);
    }

    /// The compiled form of an expression of the running plan. A hash lookup: tight loops keep the result.
    public Evaluator evaluator(Scalar scalar) {
        return (ownEvaluators == null ? run().evaluators() : ownEvaluators).of(scalar);
    }

    public @Nullable Evaluator optionalEvaluator(@Nullable Scalar scalar) {
        return scalar == null ? null : evaluator(scalar);
    }

    public Evaluator[] evaluators(List<Scalar> scalars) {
        Evaluator[] evaluators = new Evaluator[scalars.size()];
        for (int i = 0; i < evaluators.length; i++) {
            evaluators[i] = evaluator(scalars.get(i));
        }
        return evaluators;
    }

    public @Nullable Object evaluate(Scalar scalar, @Nullable Object[] row) {
        return evaluator(scalar).evaluate(this, row);
    }

    /// Whether an optional condition lets a row pass.
    public boolean passes(@Nullable Scalar condition, @Nullable Object[] row) {
        return condition == null || evaluator(condition).holds(this, row);
    }

    /// Whether a partition has to be read for an outer row.
    public boolean admits(@Nullable PartitionGuard guard, @Nullable Object[] row) {
        if (guard == null) {
            return true;
        }
        @Nullable Object[] values = new Object[guard.operands().size()];
        for (int i = 0; i < values.length; i++) {
            Scalar operand = guard.operands().get(i);
            try {
                values[i] = evaluate(operand, row);
            } catch (QuorateException failure) {
                if (!operand.subplans().isEmpty() || Exprs.callsRoutine(operand.expr())) {
                    throw failure;
                }
                // Another condition may protect the operand. If none does, the scan fails alike.
                return true;
            }
        }
        return guard.test().admits(values, call.format());
    }

    /// Tests a condition that reads no column, before any row is read. A data exception counts as
    /// true: another condition may protect this one, and otherwise the first row fails alike.
    public boolean mayHold(Scalar condition) {
        try {
            return passes(condition, Evaluator.NO_ROW);
        } catch (QuorateException failure) {
            if (!failure.code().isDataException()
                    || !condition.subplans().isEmpty()
                    || Exprs.callsRoutine(condition.expr())) {
                throw failure;
            }
            return true;
        }
    }

    public @Nullable Object argument(int index) {
        return arguments[index];
    }

    public Frame statement() {
        return innermostWith(List.of());
    }

    /// For one round of a recursion: the same arguments, and nothing cached.
    public Frame nextRound() {
        return invoke(arguments);
    }

    /// The innermost frame that has one of the keys, or else the statement's.
    public Frame innermostWith(List<?> keys) {
        Frame frame = this;
        while (frame.outer != null) {
            for (Object key : keys) {
                if (frame.own(key) != null) {
                    return frame;
                }
            }
            frame = frame.outer;
        }
        return frame;
    }

    /// What was put under the key in this frame or one around it.
    public @Nullable Object find(Object key) {
        for (Frame frame = this; frame != null; frame = frame.outer) {
            Object found = frame.own(key);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    private @Nullable Object own(Object key) {
        return computed == null ? null : computed.get(key);
    }

    public void put(Object key, Object value) {
        if (computed == null) {
            computed = new HashMap<>();
        }
        computed.put(key, value);
    }

    public void remove(Object key) {
        if (computed != null) {
            computed.remove(key);
        }
    }

    /// As [#kept], for a result that PostgreSQL would compute again. It is closed and made anew
    /// when [the session's state][CallContext#sessionState] has changed.
    ///
    /// @param reader the invocation that reads the result until it ends; null if it is used at once
    @SuppressWarnings("unchecked")
    public <T extends Resource> T keptWhileValid(
            Object key, @Nullable Frame reader, Supplier<T> maker) {
        return (T) kept(key, SessionBound::new).get(call, reader, maker);
    }

    /// What this frame keeps under the key, made when first asked for. Whatever stable functions
    /// may have computed belongs in [#keptWhileValid].
    @SuppressWarnings("unchecked")
    public <T> T kept(Object key, Supplier<T> maker) {
        Object found = own(key);
        if (found == null) {
            found = maker.get();
            put(key, found);
            if (found instanceof Resource resource) {
                onClose(resource);
            }
        }
        return (T) found;
    }

    public void onClose(Resource resource) {
        if (resources == null) {
            resources = new ArrayList<>();
        }
        resources.add(resource);
    }

    /// Ends the invocation.
    public void close() {
        if (resources != null) {
            resources.forEach(Resource::close);
            resources = null;
        }
    }
}
