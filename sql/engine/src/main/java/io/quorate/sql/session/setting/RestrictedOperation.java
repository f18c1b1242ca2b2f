package io.quorate.sql.session.setting;

import io.quorate.sql.access.Principal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One run of an owner's stored code in the session of a caller. It keeps each of the two roles
/// from gaining the privileges of the other.
///
/// - The code must not leave anything behind that the session would later run or read as another
///   role. That restriction is void if the owner itself has logged in and calls.
/// - A caller that lacks the owner's privileges, a *foreign* one, must not choose what the code
///   does.
public final class RestrictedOperation {
    /// What the code runs for.
    public enum Purpose {
        /// A statement that maintains the object. Changing the role fails.
        MAINTENANCE,

        /// The writes of a subscription. PostgreSQL lets their triggers change the role, so that
        /// succeeds, but the owner's privileges still apply.
        SUBSCRIPTION
    }

    private final Purpose purpose;
    private final long owner;
    private final boolean guardsSession;

    /// The foreign callers of this operation and of those around it.
    private final List<Principal> foreignCallers;

    private Runnable closeCursors = () -> {};

    /// @param login the role that the session has authenticated as
    /// @param outer the operation in which this one begins
    RestrictedOperation(
            long owner,
            Purpose purpose,
            Principal caller,
            long login,
            @Nullable RestrictedOperation outer) {
        this.purpose = purpose;
        this.owner = owner;
        guardsSession =
                owner != caller.oid() || owner != login || (outer != null && outer.guardsSession);
        List<Principal> foreign = outer == null ? List.of() : outer.foreignCallers;
        if (!caller.hasPrivilegesOf(owner)) {
            foreign = new ArrayList<>(foreign);
            foreign.add(caller);
        }
        foreignCallers = foreign;
    }

    boolean refusesRoleChanges() {
        return purpose == Purpose.MAINTENANCE;
    }

    long owner() {
        return owner;
    }

    /// Whether the code is kept from the state of the session.
    public boolean guardsSession() {
        return guardsSession;
    }

    boolean hasForeignCaller() {
        return !foreignCallers.isEmpty();
    }

    /// Whether a foreign caller can redefine the routines and domains of a role.
    boolean distrusts(long role) {
        return foreignCallers.stream().anyMatch(caller -> caller.hasPrivilegesOf(role));
    }

    /// Sets the action that closes the operation's cursors when it ends, whether it succeeds or fails.
    public void onEnd(Runnable action) {
        closeCursors = action;
    }

    void end() {
        closeCursors.run();
    }
}
