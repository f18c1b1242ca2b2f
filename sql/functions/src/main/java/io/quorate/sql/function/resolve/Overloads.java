package io.quorate.sql.function.resolve;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.Parameters;
import io.quorate.sql.function.Routine;
import io.quorate.sql.function.WrittenArguments;
import io.quorate.sql.function.resolve.Candidates.Candidate;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.cast.TypeRules;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Chooses among users' routines of one name, and between them and the built-in ones.
public final class Overloads {
    private Overloads() {}

    /// A user's routine.
    ///
    /// @param rank the place of its schema in the search path
    public record Overload(
            long oid, List<SqlType> types, boolean isVariadic, Parameters parameters, int rank) {}

    /// @param overload null for a built-in routine
    /// @param isTied whether another routine of its schema takes the same arguments
    private record Entry(@Nullable Overload overload, int rank, boolean isTied) {}

    /// @param types for each argument as it was written
    /// @param isExpanded whether the last arguments are the elements of a variadic parameter
    public record Match(Overload overload, List<SqlType> types, boolean isExpanded) {}

    /// Null if the call is left to the built-in routines. Throws 42883 or 42725 if it is not, and has no single meaning.
    ///
    /// @param builtIns null if the call cannot mean one of them
    /// @param builtInRank the place of `pg_catalog` in the search path
    /// @param yields by oid, the built-in routines that count only if no user's routine is chosen without them
    public static @Nullable Match choose(
            List<String> name,
            WrittenArguments written,
            List<Overload> overloads,
            @Nullable Functions builtIns,
            int builtInRank,
            IntPredicate yields,
            TypeRules rules) {
        List<Candidate<Routine>> all =
                builtIns == null ? List.of() : builtIns.candidates(name.getLast(), written);
        List<Candidate<Routine>> competing =
                all.stream().filter(each -> !yields.test(each.routine().oid())).toList();
        Candidates.Choice<Entry> choice = best(written, overloads, competing, builtInRank, rules);
        Candidate<Entry> best = choice.best();
        if (competing.size() < all.size() && (best == null || best.routine().isTied())) {
            choice = best(written, overloads, all, builtInRank, rules);
            best = choice.best();
        }
        if (best == null && builtIns != null && !choice.ambiguous()) {
            return null;
        }
        if (best == null || best.routine().isTied()) {
            throw Functions.noChoice(
                    String.join(".", name), written, best != null || choice.ambiguous());
        }
        Overload chosen = best.routine().overload();
        return chosen == null ? null : new Match(chosen, best.types(), best.variadicExpanded());
    }

    private static Candidates.Choice<Entry> best(
            WrittenArguments written,
            List<Overload> overloads,
            List<Candidate<Routine>> builtIns,
            int builtInRank,
            TypeRules rules) {
        List<Candidate<Entry>> candidates = new ArrayList<>();
        for (Candidate<Routine> each : builtIns) {
            candidates.add(
                    new Candidate<>(
                            new Entry(null, builtInRank, false),
                            each.types(),
                            each.variadicExpanded()));
        }
        for (Overload overload : overloads) {
            Candidate<Entry> candidate = candidate(overload, written);
            if (candidate != null) {
                add(candidate, candidates);
            }
        }
        Candidate<Entry> exact = Candidates.exact(candidates, written.types());
        return exact != null
                ? new Candidates.Choice<>(exact, false)
                : Candidates.choose(candidates, written.types(), rules);
    }

    /// How the overload would take the arguments, whatever their types; null if their number or names do not fit.
    public static @Nullable Match match(Overload overload, WrittenArguments written) {
        Candidate<Entry> candidate = candidate(overload, written);
        return candidate == null
                ? null
                : new Match(overload, candidate.types(), candidate.variadicExpanded());
    }

    private static @Nullable Candidate<Entry> candidate(
            Overload overload, WrittenArguments written) {
        Entry entry = new Entry(overload, overload.rank(), false);
        List<SqlType> types = overload.types();
        if (overload.isVariadic() && !written.variadic()) {
            if (written.hasNames()) {
                return null;
            }
            if (written.types().size() >= types.size()) {
                return new Candidate<>(
                        entry, Functions.expand(types, written.types().size()), true);
            }
        }
        int[] places = overload.parameters().places(written, types.size());
        return places == null
                ? null
                : new Candidate<>(
                        entry, Arrays.stream(places).mapToObj(types::get).toList(), false);
    }

    /// Of two that take the same arguments, the one in the earlier schema hides the other; in one schema, the one that is
    /// not variadic, and then a user's hides an extension's.
    private static void add(Candidate<Entry> added, List<Candidate<Entry>> candidates) {
        for (int i = 0; i < candidates.size(); i++) {
            Candidate<Entry> other = candidates.get(i);
            if (!other.types().equals(added.types())) {
                continue;
            }
            int order = Integer.compare(added.routine().rank(), other.routine().rank());
            order =
                    order != 0
                            ? order
                            : Boolean.compare(added.variadicExpanded(), other.variadicExpanded());
            if (order < 0 || (order == 0 && other.routine().overload() == null)) {
                candidates.set(i, added);
            } else if (order == 0) {
                Entry tied = new Entry(added.routine().overload(), added.routine().rank(), true);
                candidates.set(i, new Candidate<>(tied, added.types(), added.variadicExpanded()));
            }
            return;
        }
        candidates.add(added);
    }

    /// What the polymorphic ones among the declared types stand for in a call. Throws 42804 if the arguments disagree.
    public static UnaryOperator<SqlType> actualTypes(
            List<SqlType> declared, List<SqlType> arguments, TypeRules rules) {
        if (!Polymorphism.isPolymorphic(declared)) {
            return UnaryOperator.identity();
        }
        Polymorphism settled = Polymorphism.settle(declared, arguments, rules);
        if (settled == null) {
            throw new QuorateException(
                    ErrorCode.DATATYPE_MISMATCH,
                    "arguments declared \"anyelement\" are not all alike");
        }
        return type -> type.isPolymorphic() ? settled.actual(type) : type;
    }
}
