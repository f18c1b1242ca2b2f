package io.quorate.sql.function;

import org.jspecify.annotations.Nullable;

/// One place of call of a user's routine. The session runs the body that the routine has then.
///
/// @param cost of one call, in calls of an operator
public record RoutineImplementation(int oid, Signature signature, boolean isStrict, float cost)
        implements Implementation {
    @Override
    public @Nullable Object call(CallContext context, @Nullable Object[] arguments) {
        for (int i = 0; isStrict && i < arguments.length; i++) {
            if (arguments[i] == null) {
                return null;
            }
        }
        return context.callRoutine(oid, signature, arguments);
    }
}
