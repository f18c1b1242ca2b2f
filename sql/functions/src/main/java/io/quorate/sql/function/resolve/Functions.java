package io.quorate.sql.function.resolve;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.AggregateFunction;
import io.quorate.sql.function.ResolvedAggregate;
import io.quorate.sql.function.ResolvedFunction;
import io.quorate.sql.function.ResolvedRoutine;
import io.quorate.sql.function.ResolvedWindow;
import io.quorate.sql.function.Revisions;
import io.quorate.sql.function.Routine;
import io.quorate.sql.function.SqlFunction;
import io.quorate.sql.function.SqlOperator;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.function.WindowFunction;
import io.quorate.sql.function.WrittenArguments;
import io.quorate.sql.function.collation.CollationFunction;
import io.quorate.sql.function.collation.UnicodePatterns;
import io.quorate.sql.function.json.SqlJsonFunction;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.function.resolve.Candidates.Candidate;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.Types;
import io.quorate.sql.type.cast.Casts;
import io.quorate.sql.type.cast.TypeRules;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The functions, aggregates and window functions, and which of them a call means. Immutable.
public final class Functions {
    private static final int AGE_OF_XID = 1181;
    private static final int PG_SIZE_PRETTY_OF_NUMERIC = 3166;

    /// The types whose extension has a function of their name, so that a call is checked for the extension.
    private static final Set<String> EXTENSION_CONVERSIONS = Set.of("hstore", "vector", "halfvec");

    private final Map<Integer, Routine> byOid;
    private final Map<String, List<Routine>> byName;
    private final Operators operators;
    private final List<SupportFunction> uncallable;

    private Functions(
            Map<Integer, Routine> byOid,
            List<SqlOperator> operators,
            List<SupportFunction> uncallable) {
        this.uncallable = List.copyOf(uncallable);
        this.byOid = byOid;
        this.byName = new TreeMap<>();
        for (Routine routine : byOid.values()) {
            byName.computeIfAbsent(routine.name(), name -> new ArrayList<>()).add(routine);
        }
        this.operators = new Operators(operators);
    }

    /// All that is built in. The nodes of a process share it, because reading the data files takes a tenth of a second.
    public static Functions builtin() {
        return Loaded.BUILT_IN;
    }

    private static final class Loaded {
        static final Functions BUILT_IN = load();
    }

    private static Functions load() {
        Registry registry = new Registry();
        Builtins.register(registry);
        Tables tables = new Tables(registry);
        Map<Integer, Routine> routines = new LinkedHashMap<>(tables.functions());
        List<SqlOperator> operators = tables.operators(routines);
        routines.putAll(tables.aggregates());
        routines.putAll(tables.windows());
        List<SupportFunction> uncallable = new ArrayList<>();
        for (SupportFunction support : Tables.supportFunctions()) {
            SqlFunction function = support.callable();
            if (function == null) {
                uncallable.add(support);
            } else {
                routines.put(function.oid(), function);
            }
        }
        return new Functions(routines, operators, uncallable);
    }

    /// By PostgreSQL's rules: the exact match, then casts, preferred types and the guess for
    /// unknown literals. 42883 where nothing fits, 42725 where more than one fits best.
    ///
    /// @param name in lower case, without schema
    /// @param argumentTypes unknown for literals that have no type yet
    public ResolvedRoutine resolve(String name, List<SqlType> argumentTypes) {
        return resolve(name, WrittenArguments.of(argumentTypes));
    }

    public ResolvedRoutine resolve(String name, WrittenArguments written) {
        return resolve(name, written, TypeRules.BUILT_IN);
    }

    /// As [#resolve(String, List)]. The types of what is found are those of the function's
    /// parameters, in their order, whatever the order of the call.
    public ResolvedRoutine resolve(String name, WrittenArguments written, TypeRules rules) {
        List<SqlType> argumentTypes = written.types();
        List<Candidate<Routine>> candidates = candidates(name, written);
        Candidate<Routine> exact = Candidates.exact(candidates, argumentTypes);
        if (exact != null) {
            return resolved(exact, written, rules);
        }
        ResolvedRoutine conversion = written.hasNames() ? null : conversion(name, argumentTypes);
        if (conversion != null) {
            return conversion;
        }
        Candidates.Choice<Routine> choice = Candidates.choose(candidates, argumentTypes, rules);
        if (choice.ambiguous()) {
            choice =
                    Candidates.choose(
                            candidates.stream()
                                    .filter(each -> !isLaterOverload(each.routine().oid()))
                                    .toList(),
                            argumentTypes,
                            rules);
        }
        if (choice.best() == null) {
            if (uncallable.stream().anyMatch(each -> each.name().equals(name))) {
                throw new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "calling function " + name + " is not supported");
            }
            throw noChoice(name, written, choice.ambiguous());
        }
        return resolved(choice.best(), written, rules);
    }

    /// Whether the function joined others of its name after release 0.2.0. It loses a tie, because stored
    /// definitions are resolved again, and a call that had one meaning must not become ambiguous.
    private static boolean isLaterOverload(int oid) {
        return oid == PG_SIZE_PRETTY_OF_NUMERIC || oid == AGE_OF_XID;
    }

    public Operators operators() {
        return operators;
    }

    /// Whether any function or aggregate has the name.
    public boolean exists(String name) {
        return byName.containsKey(name);
    }

    /// All functions and aggregates of a name.
    public List<Routine> named(String name) {
        return Collections.unmodifiableList(byName.getOrDefault(name, List.of()));
    }

    public @Nullable Routine byOid(int oid) {
        return byOid.get(oid);
    }

    /// A function that was resolved elsewhere, found again. Null where there is no such function, or its
    /// types do not say all of how it was called.
    public @Nullable ResolvedFunction bound(
            int oid, List<SqlType> argumentTypes, SqlType resultType) {
        SqlJsonFunction json = SqlJsonFunction.byOid(oid);
        if (json != null) {
            // Only immutable calls are sent to other nodes.
            return json.resolved(argumentTypes, resultType, Volatility.IMMUTABLE);
        }
        CollationFunction hidden = CollationFunction.byOid(oid);
        Routine found =
                hidden == null
                        ? byOid.get(Revisions.originalOid(UnicodePatterns.originalOid(oid)))
                        : hidden.declared(argumentTypes, resultType);
        if (UnicodePatterns.isVariant(oid) && found instanceof SqlFunction original) {
            found = UnicodePatterns.variant(original, UnicodePatterns.classesOf(oid));
        } else if (Revisions.isVariant(oid) && found instanceof SqlFunction original) {
            found = Revisions.variant(original, Revisions.revisionOf(oid));
        }
        return found instanceof SqlFunction function && !function.variadic()
                ? new ResolvedFunction(
                        function,
                        argumentTypes,
                        resultType,
                        Calls.implementation(function, argumentTypes, resultType, false))
                : null;
    }

    /// The rows of `pg_proc` whose calls are refused with 0A000.
    public List<SupportFunction> uncallable() {
        return uncallable;
    }

    /// Every other row of `pg_proc`.
    public Collection<Routine> all() {
        return Collections.unmodifiableCollection(byOid.values());
    }

    List<Candidate<Routine>> candidates(String name, WrittenArguments written) {
        int count = written.types().size();
        boolean byPlace = !written.hasNames();
        boolean variadic = written.variadic();
        List<Candidate<Routine>> candidates = new ArrayList<>();
        List<Candidate<Routine>> expanded = new ArrayList<>();
        for (Routine routine : byName.getOrDefault(name, List.of())) {
            List<SqlType> types = routine.argumentTypes();
            boolean ofAny = routine.variadic() && types.getLast().sameTypeAs(SqlType.ANY);
            if (routine.variadic() && !variadic && byPlace && count >= types.size()) {
                expanded.add(new Candidate<>(routine, expand(types, count), !ofAny));
            } else if (types.size() == count && byPlace && (!variadic || routine.variadic())) {
                candidates.add(new Candidate<>(routine, types, false));
            } else if (!variadic && routine instanceof SqlFunction function) {
                int[] places = function.parameters().places(written, types.size());
                if (places != null) {
                    List<SqlType> taken = Arrays.stream(places).mapToObj(types::get).toList();
                    candidates.add(new Candidate<>(routine, taken, false));
                }
            }
        }
        // Of two with the same types the one that need not be expanded comes first.
        candidates.addAll(expanded);
        return candidates;
    }

    static List<SqlType> expand(List<SqlType> types, int count) {
        List<SqlType> expanded = new ArrayList<>(types.subList(0, types.size() - 1));
        SqlType last = types.getLast();
        SqlType each =
                switch (last.name()) {
                    case "anyarray" -> SqlType.ANYELEMENT;
                    case "anycompatiblearray" -> SqlType.ANYCOMPATIBLE;
                    default -> last.element() == null ? last : last.element();
                };
        while (expanded.size() < count) {
            expanded.add(each);
        }
        return expanded;
    }

    /// `int8(x)`: the name is that of a type that the argument can be cast to.
    static @Nullable ResolvedRoutine conversion(String name, List<SqlType> arguments) {
        if (arguments.size() != 1) {
            return null;
        }
        SqlType target =
                EXTENSION_CONVERSIONS.contains(name)
                        ? Types.byNameWithExtensions(name)
                        : Types.byName(name);
        SqlType source = arguments.getFirst();
        if (target == null || !Casts.canCoerce(source, target, CastContext.EXPLICIT)) {
            return null;
        }
        return new ResolvedRoutine.TypeConversion(source, target);
    }

    private static ResolvedRoutine resolved(
            Candidate<Routine> choice, WrittenArguments written, TypeRules rules) {
        Routine routine = choice.routine();
        List<SqlType> arguments = written.types();
        boolean rearranged =
                written.hasNames() || arguments.size() < routine.argumentTypes().size();
        // Nothing polymorphic has names or defaults.
        List<SqlType> types = rearranged ? routine.argumentTypes() : choice.types();
        SqlType result = routine.resultType();
        if (Polymorphism.isPolymorphic(types)) {
            Polymorphism settled =
                    Check.present(
                            Polymorphism.settle(types, arguments, rules),
                            "candidates are consistent");
            types = types.stream().map(settled::actual).toList();
            result = settled.actual(result);
        }
        types = rearranged ? types : withActualAny(types, arguments);
        if (routine instanceof SqlFunction function
                && !function.strict()
                && types.equals(List.of(SqlType.RECORD))
                && arguments.getFirst().hasKnownFields()) {
            // Only its type says which fields a NULL has.
            types = arguments;
        }
        return switch (routine) {
            case AggregateFunction aggregate -> new ResolvedAggregate(aggregate, types, result);
            case WindowFunction window -> new ResolvedWindow(window, types, result);
            case SqlFunction function ->
                    new ResolvedFunction(
                            function,
                            types,
                            result,
                            written.variadic()
                                            && types.getLast().isArray()
                                            && function.takesAnyNumber()
                                    ? Calls.spreading(function, types, result)
                                    : Calls.implementation(
                                            function, types, result, choice.variadicExpanded()));
        };
    }

    /// An argument of type `any` keeps its own type; an unknown literal becomes text.
    static List<SqlType> withActualAny(List<SqlType> types, List<SqlType> arguments) {
        List<SqlType> actual = new ArrayList<>();
        for (int i = 0; i < types.size(); i++) {
            boolean any = types.get(i).sameTypeAs(SqlType.ANY);
            actual.add(any ? arguments.get(i) : types.get(i));
        }
        return List.copyOf(actual);
    }

    /// @param name as it was written
    public static QuorateException noChoice(
            String name, WrittenArguments written, boolean ambiguous) {
        String call = name + "(" + written.describe() + ")";
        return ambiguous
                ? new QuorateException(
                                ErrorCode.AMBIGUOUS_FUNCTION, "function " + call + " is not unique")
                        .withHint(
                                "Could not choose a best candidate function. You might need to add"
                                        + " explicit type casts.")
                : new QuorateException(
                                ErrorCode.UNDEFINED_FUNCTION,
                                "function " + call + " does not exist")
                        .withHint(
                                "No function matches the given name and argument types. You might"
                                        + " need to add explicit type casts.");
    }
}
