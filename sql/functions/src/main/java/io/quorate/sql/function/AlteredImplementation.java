package io.quorate.sql.function;

import org.jspecify.annotations.Nullable;

/// One place of call of an extension's function to which the database has given other attributes
/// or privileges.
///
/// @param cost of one call, in calls of an operator
/// @param isPortable false if the call must stay in its session. Regions and tasks find a function
///     by its oid, and know nothing of the database
public record AlteredImplementation(Implementation body, float cost, boolean isPortable)
        implements Implementation {
    @Override
    public @Nullable Object call(CallContext context, @Nullable Object[] arguments) {
        return body.call(context, arguments);
    }
}
