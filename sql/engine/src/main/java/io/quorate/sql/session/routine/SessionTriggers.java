package io.quorate.sql.session.routine;

import io.quorate.sql.bind.Binder;
import io.quorate.sql.bind.scope.BindContext;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.exec.expression.ExpressionCompiler;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.nested.RoutineHost;
import io.quorate.sql.nested.TriggerCall;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.session.stored.CommandCode;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Evaluates the conditions of triggers and calls their functions. For the session's thread.
public final class SessionTriggers {
    private final SessionScope session;
    private final SessionRoutines routines;
    private final Binder binder;
    private final CommandCode commands;

    /// By the oid of their trigger, for `boundIn`.
    private final Map<Long, Evaluator> conditions = new HashMap<>();

    private @Nullable Schema boundIn;
    private int depth;
    private @Nullable TriggerCall firing;

    public SessionTriggers(
            SessionScope session, SessionRoutines routines, Binder binder, CommandCode commands) {
        this.commands = commands;
        this.session = session;
        this.routines = routines;
        this.binder = binder;
    }

    /// @param schema that the statement is bound against
    public boolean holds(TriggerCall call, Schema schema, CallContext context) {
        String stored = call.trigger().expressionSql();
        if (stored == null) {
            return true;
        }
        if (schema != boundIn) {
            conditions.clear();
            boundIn = schema;
        }
        Evaluator condition =
                conditions.computeIfAbsent(
                        call.trigger().oid(),
                        _ ->
                                ExpressionCompiler.evaluatorOf(
                                        binder.definitions(
                                                        new BindContext(
                                                                schema,
                                                                session.searchPath(),
                                                                session.format()))
                                                .bindTriggerCondition(stored, call.table())));
        @Nullable Object[] rows = {call.oldRow(), call.newRow()};
        return commands.run(
                call.table().oid(),
                schema,
                () -> condition.holds(Frame.ofExpressions(context), rows));
    }

    public @Nullable Object fire(TriggerCall call, Schema schema, RoutineHost host) {
        int outer = depth++;
        TriggerCall outerCall = firing;
        firing = call;
        try {
            return commands.<@Nullable Object>run(
                    call.table().oid(), schema, () -> routines.callTrigger(host, schema, call));
        } finally {
            depth = outer;
            firing = outerCall;
        }
    }

    /// Runs an action one level of triggers deeper.
    public <T> T asInternalTrigger(Supplier<T> action) {
        int outer = depth++;
        try {
            return action.get();
        } finally {
            depth = outer;
        }
    }

    /// The innermost; null if none runs.
    public @Nullable TriggerCall firing() {
        return firing;
    }

    /// `pg_trigger_depth()`.
    public int depth() {
        return depth;
    }
}
