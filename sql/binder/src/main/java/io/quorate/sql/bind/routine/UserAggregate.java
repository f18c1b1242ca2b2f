package io.quorate.sql.bind.routine;

import io.quorate.sql.algebra.PolymorphicDomains;
import io.quorate.sql.bind.resolve.Derivations;
import io.quorate.sql.bind.resolve.UserFunctions;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.catalog.DeclaredDomains;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.function.Accumulator;
import io.quorate.sql.function.AggregateFunction;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.ResolvedAggregate;
import io.quorate.sql.function.ResolvedFunction;
import io.quorate.sql.function.Signature;
import io.quorate.sql.regex.CharClasses;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.IcuLocale;
import io.quorate.sql.type.encoding.TypeText;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Computes a user's aggregate over one group, by calling its transition and final functions.
final class UserAggregate implements Accumulator {
    private final Steps steps;
    private final CallContext context;
    private @Nullable Object state;

    /// Whether a strict transition function still waits for the first input, which becomes the state.
    private boolean lacksState;

    /// @param finalArguments how many the final function takes
    private record Steps(
            ResolvedFunction transition,
            @Nullable ResolvedFunction finisher,
            int finalArguments,
            SqlType stateType,
            @Nullable String initial) {}

    private UserAggregate(Steps steps, CallContext context) {
        this.steps = steps;
        this.context = context;
        String initial = steps.initial();
        state =
                initial == null
                        ? null
                        : TypeText.decode(steps.stateType(), initial, context.format());
        lacksState = initial == null;
    }

    /// @param actual replaces polymorphic types
    static ResolvedAggregate resolved(
            RoutineDescriptor routine,
            RoutineDescriptor.Aggregation aggregation,
            Signature signature,
            UnaryOperator<SqlType> actual,
            Binding binding) {
        SqlType stateType =
                actual.apply(RoutineTypes.of(aggregation.typeOid(), binding.context().schema()));
        List<SqlType> all =
                Stream.concat(Stream.of(stateType), signature.argumentTypes().stream()).toList();
        List<SqlType> ofFinal = aggregation.hasFinalExtra() ? all : List.of(stateType);
        long stateDomain =
                PolymorphicDomains.of(routine, signature, binding.context().schema())
                        .ofDeclared(aggregation.typeOid());
        List<Long> domains =
                Stream.concat(Stream.of(stateDomain), signature.domains().stream()).toList();
        Steps steps =
                new Steps(
                        UserFunctions.resolve(
                                aggregation.transitionFunction(),
                                new Signature(all, stateType, signature.collation(), domains),
                                binding),
                        aggregation.finalFunction() == 0
                                ? null
                                : UserFunctions.resolve(
                                        aggregation.finalFunction(),
                                        new Signature(
                                                ofFinal,
                                                signature.resultType(),
                                                signature.collation(),
                                                domains.subList(0, ofFinal.size())),
                                        binding),
                        ofFinal.size(),
                        stateType,
                        aggregation.initial());
        // The name tells calls with different locales or domains apart.
        boolean takesDomain =
                !signature
                        .domains()
                        .equals(
                                routine.inputTypes().stream()
                                        .map(oid ->
                                                DeclaredDomains.oidOf(
                                                        oid, binding.context().schema()))
                                        .toList());
        String rules = rulesOf(signature.collation(), binding);
        AggregateFunction function =
                new AggregateFunction(
                        (int) routine.oid(),
                        UserFunctions.qualifiedName(routine)
                                + (rules.equals(rulesOf(null, binding)) ? "" : "@" + rules)
                                + (takesDomain ? "@" + signature.domains() : ""),
                        signature.argumentTypes(),
                        false,
                        signature.resultType(),
                        -1,
                        (_, context) -> new UserAggregate(steps, context));
        return new ResolvedAggregate(function, signature.argumentTypes(), signature.resultType());
    }

    /// Names the order and the character classes of a collation.
    ///
    /// @param collation null for the default
    private static String rulesOf(@Nullable Collation collation, Binding binding) {
        CharClasses classes = Collations.codePointClasses(collation, binding.context().schema());
        IcuLocale locale = new Derivations(binding).localeOf(collation);
        return locale != null
                ? locale.encoded().replace('\0', ' ')
                : classes == CharClasses.DEFAULT ? "C" : classes.name();
    }

    @Override
    public void add(@Nullable Object[] arguments) {
        if (steps.transition().function().strict()) {
            if (Arrays.asList(arguments).contains(null)) {
                return;
            }
            if (lacksState) {
                state = arguments[0];
                lacksState = false;
                return;
            }
        }
        @Nullable Object[] all = new Object[arguments.length + 1];
        all[0] = state;
        System.arraycopy(arguments, 0, all, 1, arguments.length);
        state = steps.transition().implementation().call(context, all);
    }

    @Override
    public @Nullable Object keptValue() {
        return state;
    }

    @Override
    public @Nullable Object result() {
        ResolvedFunction finisher = steps.finisher();
        if (finisher == null) {
            return state;
        }
        @Nullable Object[] arguments = new Object[steps.finalArguments()];
        arguments[0] = state;
        return finisher.implementation().call(context, arguments);
    }
}
