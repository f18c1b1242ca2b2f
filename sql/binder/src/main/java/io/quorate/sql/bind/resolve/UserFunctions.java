package io.quorate.sql.bind.resolve;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.bind.scope.Binding;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.bind.scope.ExtensionCalls;
import io.quorate.sql.bind.scope.Place;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.RoutineTypes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.Parameters;
import io.quorate.sql.function.ResolvedFunction;
import io.quorate.sql.function.RoutineImplementation;
import io.quorate.sql.function.Signature;
import io.quorate.sql.function.SqlFunction;
import io.quorate.sql.function.resolve.Overloads;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Resolves the functions that users' routines, aggregates, operators and casts name by oid.
public final class UserFunctions {
    /// The constructors of `int4range` and `int4multirange`. Their implementations serve every range type.
    private static final Map<String, Integer> CONSTRUCTORS =
            Map.of(
                    "range_constructor2",
                    3840,
                    "range_constructor3",
                    3841,
                    "multirange_constructor0",
                    4280,
                    "multirange_constructor1",
                    4281,
                    "multirange_constructor2",
                    4282);

    /// The built-in functions that get their locale only when they are called by name.
    private static final String NEEDS_LOCALE =
            "upper|lower|initcap|width_bucket|\\w+_(larger|smaller)";

    private UserFunctions() {}

    /// Resolves a built-in or a user's function for the types of one call.
    public static ResolvedFunction resolve(long oid, Signature signature, Binding binding) {
        if (binding.functions().byOid((int) oid) instanceof SqlFunction builtIn) {
            ResolvedFunction original =
                    new ResolvedFunction(
                            builtIn,
                            signature.argumentTypes(),
                            signature.resultType(),
                            new CollatedCalls(binding).step(builtIn, signature));
            return binding.revised().of(original);
        }
        RoutineDescriptor routine = require(oid, binding);
        if (routine.isConstructor() && routine.body() instanceof RoutineDescriptor.Source source) {
            int model = Check.present(CONSTRUCTORS.get(source.text()), "it is a constructor");
            return named(
                    model, routine, signature, resolve(model, signature, binding).implementation());
        }
        return of(routine, signature);
    }

    /// Resolves a routine that the session runs.
    public static ResolvedFunction of(RoutineDescriptor routine, Signature signature) {
        int oid = (int) routine.oid();
        return named(
                oid,
                routine,
                signature,
                new RoutineImplementation(
                        oid,
                        signature,
                        routine.attributes().isStrict(),
                        routine.attributes().cost()));
    }

    private static ResolvedFunction named(
            int oid,
            RoutineDescriptor routine,
            Signature signature,
            Implementation implementation) {
        SqlFunction function =
                new SqlFunction(
                        oid,
                        qualifiedName(routine),
                        signature.argumentTypes(),
                        false,
                        signature.resultType(),
                        routine.attributes().isStrict(),
                        routine.attributes().volatility(),
                        routine.returnsSet(),
                        Parameters.NONE,
                        _ -> implementation);
        return new ResolvedFunction(
                function, signature.argumentTypes(), signature.resultType(), implementation);
    }

    /// The planner and the executor know some built-in routines by their names.
    public static String qualifiedName(RoutineDescriptor routine) {
        return routine.schema() + "." + routine.name();
    }

    /// The declared types of a built-in or a user's function.
    static Signature declared(long oid, Binding binding) {
        if (binding.functions().byOid((int) oid) instanceof SqlFunction builtIn) {
            return new Signature(builtIn.argumentTypes(), builtIn.resultType());
        }
        Schema schema = binding.context().schema();
        RoutineDescriptor routine = require(oid, binding);
        return new Signature(
                typesOf(routine.inputTypes(), schema),
                RoutineTypes.result(routine, schema, type -> type).withTypmod(-1));
    }

    static List<SqlType> typesOf(List<Long> oids, Schema schema) {
        return oids.stream().map(oid -> RoutineTypes.of(oid, schema).withTypmod(-1)).toList();
    }

    /// Resolves the function of an operator or cast for arguments of these types, and requires EXECUTE on it.
    static Callee callee(
            long oid,
            List<SqlType> arguments,
            @Nullable Collation collation,
            Binding binding,
            Place place) {
        Signature declared = declared(oid, binding);
        UnaryOperator<SqlType> actual =
                Overloads.actualTypes(
                        declared.argumentTypes(), arguments, new UserCasts(binding, place));
        RoutineDescriptor routine = binding.context().schema().routine(oid);
        if (routine != null) {
            binding.runsCodeOf(routine);
            if (place.checksCallsWhenBound()) {
                binding.calls(routine, false);
            }
        }
        if (binding.functions().byOid((int) oid) instanceof SqlFunction builtIn
                && builtIn.name().matches(NEEDS_LOCALE)
                && Collation.appliesTo(actual.apply(declared.argumentTypes().getFirst()))
                && new Derivations(binding).localeOf(collation) != null) {
            throw Errors.unsupported(
                    builtIn.name() + " as an operator or cast with an ICU collation", 0);
        }
        List<SqlType> types = new ArrayList<>();
        for (SqlType type : declared.argumentTypes()) {
            types.add(
                    type.sameTypeAs(SqlType.ANY) || type.sameTypeAs(SqlType.RECORD)
                            ? arguments.get(types.size())
                            : actual.apply(type));
        }
        Signature signature =
                new Signature(List.copyOf(types), actual.apply(declared.resultType()), collation);
        return ExtensionCalls.bind(Callee.of(resolve(oid, signature, binding)), binding, place);
    }

    /// Throws 42883 if the routine was dropped.
    public static RoutineDescriptor require(long oid, Binding binding) {
        RoutineDescriptor routine = binding.context().schema().routine(oid);
        if (routine == null) {
            throw dropped(oid);
        }
        return routine;
    }

    public static QuorateException dropped(long oid) {
        return new QuorateException(
                ErrorCode.UNDEFINED_FUNCTION, "function with OID " + oid + " does not exist");
    }
}
