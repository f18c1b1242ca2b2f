package io.quorate.sql.algebra;

import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.LargeObjectCalls;
import io.quorate.sql.function.ResolvedFunction;
import io.quorate.sql.function.ResolvedOperator;
import io.quorate.sql.function.RoutineImplementation;
import io.quorate.sql.function.SettingDependence;
import io.quorate.sql.function.Signature;
import io.quorate.sql.function.SqlOperator;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.function.resolve.Calls;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A function or operator as chosen for one place of call. Two are equal if they compute the same,
/// whatever objects compute it.
///
/// @param oid of the function, also for an operator
/// @param operator null for a call by name
/// @param implementation answers null for a null argument of a strict function
public record Callee(
        int oid,
        String name,
        @Nullable SqlOperator operator,
        List<SqlType> argumentTypes,
        SqlType resultType,
        boolean strict,
        boolean returnsSet,
        Volatility volatility,
        Implementation implementation) {

    public static Callee of(ResolvedFunction resolved) {
        return new Callee(
                resolved.function().oid(),
                resolved.function().name(),
                null,
                resolved.argumentTypes(),
                resolved.resultType(),
                resolved.function().strict(),
                resolved.function().returnsSet(),
                SettingDependence.volatility(resolved.function(), resolved.argumentTypes()),
                resolved.implementation());
    }

    public static Callee of(ResolvedOperator resolved) {
        SqlOperator operator = resolved.operator();
        return new Callee(
                operator.function().oid(),
                operator.function().name(),
                operator,
                resolved.argumentTypes(),
                resolved.resultType(),
                operator.function().strict(),
                false,
                SettingDependence.volatility(operator.function(), resolved.argumentTypes()),
                resolved.implementation());
    }

    /// The operator that is true where this one is false, and the reverse; null if there is none.
    public @Nullable Callee negated() {
        SqlOperator opposite = operator == null ? null : operator.negated();
        return opposite == null
                ? null
                : of(
                        new ResolvedOperator(
                                opposite,
                                argumentTypes,
                                resultType,
                                Calls.implementation(
                                        opposite.function(), argumentTypes, resultType, false)));
    }

    /// Whether it is a user's routine, which only the session can run. Its name is qualified, so it is never taken for a
    /// built-in one.
    public boolean isUserDefined() {
        return implementation instanceof RoutineImplementation;
    }

    /// Whether a call may run statements of its own.
    public boolean runsStatements() {
        return isUserDefined()
                || SettingDependence.runsQuery(oid)
                || LargeObjectCalls.FUNCTIONS.contains(oid);
    }

    /// The collation that the call of a user's routine gives to its parameters; null for the default.
    public @Nullable Collation collation() {
        return implementation instanceof RoutineImplementation routine
                ? routine.signature().collation()
                : null;
    }

    /// The domains that the call of a user's routine gives to its parameters; empty for other calls.
    public List<Long> domains() {
        return implementation instanceof RoutineImplementation routine
                ? routine.signature().domains()
                : List.of();
    }

    /// See [Signature#hidesLocales].
    public boolean hidesLocales() {
        return implementation instanceof RoutineImplementation routine
                && routine.signature().hidesLocales();
    }

    /// Whether it is the operator with this symbol.
    public boolean isOperator(String symbol) {
        return operator != null && operator.symbol().equals(symbol);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Callee that
                && oid == that.oid
                && argumentTypes.equals(that.argumentTypes)
                && resultType.equals(that.resultType)
                && Objects.equals(collation(), that.collation())
                && domains().equals(that.domains())
                && hidesLocales() == that.hidesLocales()
                && Objects.equals(
                        operator == null ? null : operator.symbol(),
                        that.operator == null ? null : that.operator.symbol());
    }

    @Override
    public int hashCode() {
        return Objects.hash(oid, argumentTypes, resultType);
    }

    @Override
    public String toString() {
        return operator == null ? name : operator.symbol();
    }
}
