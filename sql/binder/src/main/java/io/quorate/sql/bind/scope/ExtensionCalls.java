package io.quorate.sql.bind.scope;

import io.quorate.sql.algebra.Callee;
import io.quorate.sql.catalog.RoutineDescriptor.Attributes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.builtin.ExtensionFunction;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.function.AlteredImplementation;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.Revisions;
import io.quorate.sql.function.Volatility;
import org.jspecify.annotations.Nullable;

/// Applies to a call the attributes and privileges that an extension's function has in the database.
public final class ExtensionCalls {
    private ExtensionCalls() {}

    /// Notes that the statement needs EXECUTE, if the oid is that of an extension's function or
    /// aggregate. Returns that member, or null.
    public static @Nullable ExtensionFunction noteCall(int oid, Binding binding, Place place) {
        ExtensionFunction function =
                ExtensionFunction.find(Revisions.originalOid(oid), binding.context().schema());
        if (function != null && place.checksCallsWhenBound()) {
            binding.calls(function);
        }
        return function;
    }

    /// Notes the call, and returns the callee as the database declares it. In a table's definition
    /// the call itself checks the privilege, since a plan binds more of those than it evaluates.
    public static Callee bind(Callee callee, Binding binding, Place place) {
        ExtensionFunction function = noteCall(callee.oid(), binding, place);
        if (function == null) {
            return callee;
        }
        boolean checksCaller =
                place.isDefinition() && isRestricted(function, binding.context().schema());
        if (!checksCaller && !function.isAltered()) {
            return callee;
        }
        Attributes attributes = function.attributes();
        // Declaring a function IMMUTABLE does not stop it from reading its session.
        boolean isPortable =
                callee.volatility() == Volatility.IMMUTABLE
                        && attributes.parallel() == 's'
                        && !checksCaller;
        return new Callee(
                callee.oid(),
                callee.name(),
                callee.operator(),
                callee.argumentTypes(),
                callee.resultType(),
                callee.strict(),
                callee.returnsSet(),
                attributes.volatility(),
                new AlteredImplementation(
                        checksCaller ? checking(callee, place) : callee.implementation(),
                        attributes.cost(),
                        isPortable));
    }

    /// Whether EXECUTE has been revoked from PUBLIC.
    private static boolean isRestricted(ExtensionFunction function, Schema schema) {
        RightsDescriptor rights = schema.rights(function.oid());
        return rights != null
                && rights.grants() != null
                && rights.grants().stream()
                        .noneMatch(grant -> grant.grantee() == RightsDescriptor.PUBLIC);
    }

    /// Folding a cast to a domain would run its checks for no role, so a call in a check is never
    /// folded. One in an index may be, since that only matches the index with a query.
    private static Implementation checking(Callee callee, Place place) {
        return (context, arguments) -> {
            if (place == Place.CHECK) {
                context.requireSession();
            }
            context.requireExecute(Revisions.originalOid(callee.oid()));
            return callee.implementation().call(context, arguments);
        };
    }
}
