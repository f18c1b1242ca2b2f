package io.quorate.sql.optimize.rewrite;

import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.GuardedConditions;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.optimize.range.Slots;
import io.quorate.sql.plan.GroupedPlan;
import io.quorate.sql.plan.PlanNode;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.Datums;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Divides a subquery that is correlated by equalities into a part that runs once for all arguments,
/// and the rest. `(SELECT f(x) FROM t WHERE a = $0 AND b > $1)` becomes `SELECT a, x, b FROM t`, and
/// `SELECT f(x) FROM matches WHERE b > $1` over the rows of one key.
///
/// @param all returns the keys, followed by the columns of the matches
/// @param keys what the keys are to equal, over the subquery's arguments
/// @param calls the aggregates that `all` computes for each key; empty if it computes none
/// @param rest reads the matches as the common table [GroupedPlan#MATCHES]
public record GroupedQuery(
        Rel all, List<Expr> keys, List<SqlType> keyTypes, List<AggregateCall> calls, Rel rest) {
    /// Returns null for a subquery that is volatile, or not correlated by equalities.
    ///
    /// @param testsExistence whether only the presence of a row matters
    public static @Nullable GroupedQuery of(Rel query, boolean testsExistence) {
        return Rels.isVolatile(query) ? null : divide(query, testsExistence);
    }

    /// Whether `all` would call a routine for a row that no argument asks for, which the routine
    /// could show. A policy does not count where single runs test it for the whole table too.
    ///
    /// @param singleSearches whether single runs find their rows by their arguments
    public boolean runsRoutineAhead(boolean singleSearches) {
        return runsRoutineByRow(all, singleSearches);
    }

    private static boolean runsRoutineByRow(Rel rel, boolean withPolicies) {
        if (rel instanceof Rel.SecuredScan && !withPolicies) {
            return false;
        }
        return hasUserAggregate(rel)
                || Rels.expressions(rel).stream()
                        .anyMatch(each ->
                                callsRoutineByRow(each) || (needsMatch(each) && hidesRoutine(each)))
                || (rel instanceof Rel.Lateral lateral && feedsRoutine(lateral.right()))
                || rel.inputs().stream().anyMatch(input -> runsRoutineByRow(input, withPolicies));
    }

    /// Whether an expression is computed only for the rows that an argument asks for. It passes the
    /// row to a routine, or to a subquery, which may cost far more than reading the row.
    private static boolean needsMatch(Expr expr) {
        return callsRoutineByRow(expr)
                || Exprs.any(
                        expr,
                        each ->
                                each instanceof Expr.Subquery subquery
                                        && !Slots.of(subquery.arguments()).isEmpty());
    }

    /// Whether a subquery in an expression passes its arguments or rows to a routine.
    private static boolean hidesRoutine(Expr expr) {
        return Exprs.any(
                expr,
                each -> each instanceof Expr.Subquery subquery && feedsRoutine(subquery.query()));
    }

    /// Whether the arguments or rows of a query decide how it calls a routine.
    private static boolean feedsRoutine(Rel query) {
        Predicate<Expr> varies = each -> isCorrelated(each) || !Exprs.slots(each).isEmpty();
        boolean[] found = new boolean[1];
        Rels.walk(
                query,
                rel ->
                        found[0] |=
                                hasUserAggregate(rel)
                                        || Rels.expressions(rel).stream()
                                                .anyMatch(each -> decidesCall(each, varies)));
        return found[0];
    }

    /// Whether the row decides the arguments of a routine, or whether the routine is called.
    private static boolean callsRoutineByRow(Expr expr) {
        return decidesCall(expr, each -> !Exprs.slots(each).isEmpty());
    }

    /// Whether the call of a routine, or a choice between such calls, varies.
    private static boolean decidesCall(Expr expr, Predicate<Expr> varies) {
        return Exprs.any(
                expr,
                each ->
                        switch (each) {
                                    case Expr.Case _, Expr.CaseOf _, Expr.Coalesce _, Expr.Or _ ->
                                            Exprs.callsRoutine(each);
                                    default -> Exprs.callsItself(each, Callee::runsStatements);
                                }
                                && varies.test(each));
    }

    private static boolean hasUserAggregate(Rel rel) {
        return rel instanceof Rel.Aggregate aggregate
                && aggregate.calls().stream().anyMatch(AggregateCall::isUserDefined);
    }

    /// Whether a plan finds rows by its arguments.
    public static boolean searches(PlanNode plan) {
        return switch (plan) {
            case PlanNode.IndexScan scan ->
                    scan.access().operands().anyMatch(operand -> isCorrelated(operand.expr()));
            case PlanNode.ViewScan _ -> true;
            default -> plan.inputs().stream().anyMatch(GroupedQuery::searches);
        };
    }

    /// Descends to the projection or aggregate that reads the correlated filter.
    private static @Nullable GroupedQuery divide(Rel rel, boolean testsExistence) {
        if (rel.inputs().size() != 1 || rel instanceof Rel.Lateral || rel instanceof Rel.With) {
            return null;
        }
        Rel input = rel.inputs().getFirst();
        boolean isReader = rel instanceof Rel.Project || rel instanceof Rel.Aggregate;
        if (isReader
                && input instanceof Rel.Filter filter
                && filter.input() instanceof Rel.Project view
                && view.expressions().stream().anyMatch(GroupedQuery::needsMatch)) {
            // Such columns of a view move to the reader, which sees only matches.
            UnaryOperator<Expr> inlined = expr -> Exprs.replaceColumns(expr, view.expressions());
            Rel rows = new Rel.Filter(view.input(), inlined.apply(filter.condition()));
            return divide(rel.mapExpressions(inlined).withInputs(List.of(rows)), testsExistence);
        }
        Correlation correlation = isReader ? Correlation.of(input) : null;
        if (correlation != null) {
            return correlation.below(rel, testsExistence);
        }
        GroupedQuery inner = divide(input, testsExistence && rel instanceof Rel.Project);
        return inner == null
                ? null
                : new GroupedQuery(
                        inner.all,
                        inner.keys,
                        inner.keyTypes,
                        inner.calls,
                        rel.withInputs(List.of(inner.rest)));
    }

    private static Rel matches(List<SqlType> types) {
        return new Rel.CommonScan(GroupedPlan.MATCHES, "matches", types);
    }

    private static boolean isCorrelated(Expr expr) {
        return Exprs.any(expr, Expr.Correlated.class::isInstance);
    }

    /// The conditions of a correlated filter or inner join, by kind.
    private static final class Correlation {
        /// The operands of the equalities: those over the row, and those over the arguments.
        private final List<Expr> groups = new ArrayList<>();

        private final List<Expr> keys = new ArrayList<>();
        private final List<SqlType> keyTypes = new ArrayList<>();

        private final List<Expr> uncorrelated = new ArrayList<>();
        private final List<Expr> others = new ArrayList<>();

        /// The uncorrelated rows that pass the uncorrelated conditions.
        private final Rel rows;

        private Correlation(Rel filtered) {
            List<Expr> conjuncts = new ArrayList<>();
            Rel input = filtered;
            while (input instanceof Rel.Filter filter) {
                conjuncts.addAll(0, Exprs.conjuncts(filter.condition()));
                input = filter.input();
            }
            if (input instanceof Rel.Join join
                    && join.kind() == JoinKind.INNER
                    && needsArguments(join.condition())) {
                conjuncts.addAll(0, Exprs.conjuncts(join.condition()));
                input = join.mapExpressions(_ -> Expr.Constant.TRUE);
            }
            // A conjunct that waits for its match may guard those that can fail, and any conjunct
            // may guard a routine.
            boolean hasGuard =
                    conjuncts.stream().anyMatch(each -> !isCorrelated(each) && needsMatch(each));
            boolean isAlone = conjuncts.stream().filter(Correlation::needsArguments).count() == 1;
            for (Expr conjunct : conjuncts) {
                if (!isCorrelated(conjunct)) {
                    ((hasGuard && GuardedConditions.mayFail(conjunct)) || needsMatch(conjunct)
                                    ? others
                                    : uncorrelated)
                            .add(conjunct);
                } else if ((!isAlone && (Exprs.callsRoutine(conjunct) || hidesRoutine(conjunct)))
                        || !addKey(conjunct)) {
                    others.add(conjunct);
                }
            }
            rows = uncorrelated.isEmpty() ? input : new Rel.Filter(input, Exprs.and(uncorrelated));
        }

        /// Whether a condition cannot be tested before the arguments are known.
        private static boolean needsArguments(Expr condition) {
            return isCorrelated(condition) || needsMatch(condition);
        }

        static @Nullable Correlation of(Rel filtered) {
            Correlation found = new Correlation(filtered);
            // Under keys that read no column, each run would go through all rows again.
            boolean spares = found.others.isEmpty() || !Slots.of(found.groups).isEmpty();
            return found.keys.isEmpty() || !spares || Rels.isCorrelated(found.rows) ? null : found;
        }

        /// Takes an equality between a value of the row and one of the arguments.
        private boolean addKey(Expr conjunct) {
            if (!(conjunct instanceof Expr.Call call) || !call.callee().isOperator("=")) {
                return false;
            }
            List<SqlType> types = call.callee().argumentTypes();
            SqlType type = Datums.commonHashType(types.get(0), types.get(1));
            boolean isFirst = !isCorrelated(call.children().get(0));
            Expr ofRow = call.children().get(isFirst ? 0 : 1);
            Expr ofArguments = call.children().get(isFirst ? 1 : 0);
            if (type == null || isCorrelated(ofRow) || !Exprs.slots(ofArguments).isEmpty()) {
                return false;
            }
            groups.add(ofRow);
            keys.add(ofArguments);
            keyTypes.add(type);
            return true;
        }

        /// @param reader the projection or aggregate over the filter
        GroupedQuery below(Rel reader, boolean testsExistence) {
            if (others.isEmpty()
                    && reader instanceof Rel.Aggregate aggregate
                    && isPlain(aggregate)) {
                Rel all = new Rel.Aggregate(rows, groups, aggregate.calls());
                return new GroupedQuery(
                        all, keys, keyTypes, aggregate.calls(), matches(aggregate.types()));
            }
            if (others.isEmpty() && testsExistence && reader instanceof Rel.Project) {
                Rel rest = reader.withInputs(List.of(matches(List.of())));
                return new GroupedQuery(
                        new Rel.Aggregate(rows, groups, List.of()),
                        keys,
                        keyTypes,
                        List.of(),
                        rest.mapExpressions(output -> Expr.Constant.nullOf(output.type())));
            }
            return withRows(reader);
        }

        private static boolean isPlain(Rel.Aggregate aggregate) {
            return aggregate.groups().isEmpty()
                    && aggregate.sets().isPlain()
                    && !aggregate.calls().isEmpty()
                    && !hasUserAggregate(aggregate)
                    && Rels.expressions(aggregate).stream()
                            .noneMatch(each -> needsArguments(each) || Exprs.callsRoutine(each));
        }

        /// Holds the columns that the reader and the other conditions need.
        private GroupedQuery withRows(Rel reader) {
            BitSet read = Slots.union(Slots.of(Rels.expressions(reader)), Slots.of(others));
            List<Integer> slots = read.stream().boxed().toList();
            List<SqlType> types = slots.stream().map(rows.types()::get).toList();
            List<Expr> columns = new ArrayList<>(groups);
            slots.forEach(slot -> columns.add(new Expr.ColumnRef(slot, rows.types().get(slot))));
            UnaryOperator<Expr> moved = expr -> Exprs.mapSlots(expr, slots::indexOf);
            Rel input =
                    others.isEmpty()
                            ? matches(types)
                            : new Rel.Filter(matches(types), moved.apply(Exprs.and(others)));
            return new GroupedQuery(
                    new Rel.Project(rows, columns),
                    keys,
                    keyTypes,
                    List.of(),
                    reader.mapExpressions(moved).withInputs(List.of(input)));
        }
    }
}
