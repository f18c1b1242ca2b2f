package io.quorate.sql.function.resolve;

import io.quorate.common.check.Check;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.ResolvedOperator;
import io.quorate.sql.function.Revisions;
import io.quorate.sql.function.SqlOperator;
import io.quorate.sql.function.collation.UnicodePatterns;
import io.quorate.sql.function.resolve.Candidates.Candidate;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.cast.TypeRules;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// The operators, and which of them an expression means. Immutable.
public final class Operators {
    private final Map<Integer, SqlOperator> byOid = new LinkedHashMap<>();
    private final Map<String, List<Candidate<SqlOperator>>> binary = new TreeMap<>();
    private final Map<String, List<Candidate<SqlOperator>>> prefix = new TreeMap<>();

    Operators(List<SqlOperator> all) {
        for (SqlOperator operator : all) {
            byOid.put(operator.oid(), operator);
            SqlType left = operator.left();
            List<SqlType> types =
                    left == null ? List.of(operator.right()) : List.of(left, operator.right());
            (left == null ? prefix : binary)
                    .computeIfAbsent(operator.symbol(), symbol -> new ArrayList<>())
                    .add(new Candidate<>(operator, types, false));
        }
    }

    /// As [Functions#resolve(String, List)].
    ///
    /// @param left null for a prefix operator
    public ResolvedOperator resolve(String symbol, @Nullable SqlType left, SqlType right) {
        return resolve(symbol, left, right, _ -> true, TypeRules.BUILT_IN);
    }

    /// @param exists by oid; false for the operators of an extension that is not installed
    public ResolvedOperator resolve(
            String symbol,
            @Nullable SqlType left,
            SqlType right,
            IntPredicate exists,
            TypeRules rules) {
        List<SqlType> arguments = left == null ? List.of(right) : List.of(left, right);
        List<Candidate<SqlOperator>> candidates = candidates(symbol, arguments.size(), exists);
        Candidate<SqlOperator> exact = Candidates.exact(candidates, likeTheOther(arguments));
        if (exact != null) {
            return resolved(exact, arguments, rules);
        }
        Candidates.Choice<SqlOperator> choice = Candidates.choose(candidates, arguments, rules);
        if (choice.best() == null) {
            throw noChoice(symbol, arguments, choice.ambiguous());
        }
        return resolved(choice.best(), arguments, rules);
    }

    /// Chooses among users' operators and the built-in ones. Returns the oid, or 0 if none takes the arguments. Throws 42725.
    ///
    /// @param own in the order of the search path
    /// @param builtInRank the place of the built-in operators in the search path
    public long choose(
            String symbol,
            List<SqlType> arguments,
            List<Overloads.Overload> own,
            IntPredicate exists,
            int builtInRank,
            TypeRules rules) {
        Map<List<SqlType>, Candidate<Long>> visible = new LinkedHashMap<>();
        for (Candidate<SqlOperator> each : candidates(symbol, arguments.size(), exists)) {
            if (own.stream()
                    .noneMatch(other ->
                            other.rank() <= builtInRank && other.types().equals(each.types()))) {
                visible.put(
                        each.types(),
                        new Candidate<>((long) each.routine().oid(), each.types(), false));
            }
        }
        own.forEach(each ->
                visible.putIfAbsent(
                        each.types(), new Candidate<>(each.oid(), each.types(), false)));
        List<Candidate<Long>> candidates = List.copyOf(visible.values());
        Candidate<Long> exact = Candidates.exact(candidates, likeTheOther(arguments));
        if (exact != null) {
            return exact.routine();
        }
        Candidates.Choice<Long> choice = Candidates.choose(candidates, arguments, rules);
        if (choice.ambiguous()) {
            throw noChoice(symbol, arguments, true);
        }
        return choice.best() == null ? 0 : choice.best().routine();
    }

    /// The built-in operators with a symbol and a number of operands.
    public List<SqlOperator> named(String symbol, int operands) {
        return candidates(symbol, operands, _ -> true).stream().map(Candidate::routine).toList();
    }

    /// The built-in operator with exactly these operand types.
    public @Nullable SqlOperator exact(String symbol, List<Long> typeOids) {
        return candidates(symbol, typeOids.size(), _ -> true).stream()
                .map(Candidate::routine)
                .filter(each -> each.operandTypes().equals(typeOids))
                .findFirst()
                .orElse(null);
    }

    private List<Candidate<SqlOperator>> candidates(
            String symbol, int operands, IntPredicate exists) {
        List<Candidate<SqlOperator>> candidates =
                new ArrayList<>((operands == 1 ? prefix : binary).getOrDefault(symbol, List.of()));
        candidates.removeIf(each -> !exists.test(each.routine().oid()));
        return candidates;
    }

    public @Nullable SqlOperator byOid(int oid) {
        return byOid.get(oid);
    }

    /// As [Functions#bound].
    public @Nullable ResolvedOperator bound(
            int oid, List<SqlType> argumentTypes, SqlType resultType) {
        SqlOperator operator = byOid.get(Revisions.originalOid(UnicodePatterns.originalOid(oid)));
        if (operator != null && UnicodePatterns.isVariant(oid)) {
            operator = UnicodePatterns.variant(operator, UnicodePatterns.classesOf(oid));
        } else if (operator != null && Revisions.isVariant(oid)) {
            operator = Revisions.variant(operator, Revisions.revisionOf(oid));
        }
        return operator == null
                ? null
                : new ResolvedOperator(
                        operator,
                        argumentTypes,
                        resultType,
                        Calls.implementation(
                                operator.function(), argumentTypes, resultType, false));
    }

    /// Every row of `pg_operator`.
    public Collection<SqlOperator> all() {
        return Collections.unmodifiableCollection(byOid.values());
    }

    /// An unknown side is first taken as of the other side's type.
    private static List<SqlType> likeTheOther(List<SqlType> arguments) {
        if (arguments.size() == 1) {
            return arguments;
        }
        SqlType left = arguments.get(0);
        SqlType right = arguments.get(1);
        return List.of(
                left.kind() == TypeKind.UNKNOWN ? right : left,
                right.kind() == TypeKind.UNKNOWN ? left : right);
    }

    private static ResolvedOperator resolved(
            Candidate<SqlOperator> choice, List<SqlType> arguments, TypeRules rules) {
        SqlOperator operator = choice.routine();
        List<SqlType> types = choice.types();
        SqlType result = operator.resultType();
        if (Polymorphism.isPolymorphic(types)) {
            Polymorphism settled =
                    Check.present(
                            Polymorphism.settle(types, arguments, rules),
                            "candidates are consistent");
            types = types.stream().map(settled::actual).toList();
            result = settled.actual(result);
        }
        types = Functions.withActualAny(types, arguments);
        Implementation implementation =
                Calls.implementation(operator.function(), types, result, false);
        return new ResolvedOperator(operator, types, result, implementation);
    }

    public static QuorateException noChoice(
            String symbol, List<SqlType> arguments, boolean ambiguous) {
        StringBuilder expression = new StringBuilder();
        if (arguments.size() == 2) {
            expression.append(arguments.get(0).withTypmod(-1).format()).append(' ');
        }
        expression.append(symbol).append(' ');
        expression.append(arguments.getLast().withTypmod(-1).format());
        if (ambiguous) {
            return new QuorateException(
                            ErrorCode.AMBIGUOUS_FUNCTION, "operator is not unique: " + expression)
                    .withHint(
                            "Could not choose a best candidate operator. You might need to add"
                                    + " explicit type casts.");
        }
        return new QuorateException(
                        ErrorCode.UNDEFINED_FUNCTION, "operator does not exist: " + expression)
                .withHint(
                        arguments.size() == 1
                                ? "No operator matches the given name and argument type. You might"
                                        + " need to add an explicit type cast."
                                : "No operator matches the given name and argument types. You"
                                        + " might need to add explicit type casts.");
    }
}
