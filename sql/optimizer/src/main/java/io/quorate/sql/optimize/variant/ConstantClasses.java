package io.quorate.sql.optimize.variant;

import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Expr.Constant;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Implication;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.exec.expression.Folding;
import io.quorate.sql.optimize.normalize.Fact;
import io.quorate.sql.optimize.normalize.FactFolding;
import io.quorate.sql.optimize.normalize.Parameters;
import io.quorate.sql.optimize.range.TableRead;
import io.quorate.sql.plan.ValueDependence;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Classes of runs that agree in the values that the optimizer can use only as constants: the [Fact]s that folding
/// asks for, the key of an indexed `j ->> $1`, and values that imply the predicate of a partial index. They also agree
/// in which of their [QueryVectors] are equal.
public final class ConstantClasses implements ValueDependence {
    private final BoundStatement statement;
    private final List<Expr.Parameter> queryVectors;

    /// The expressions that become constants, each with the values for which it does.
    private final Map<Expr, Set<Constant>> wanted = new LinkedHashMap<>();

    private final Map<Expr, Probe> probes = new LinkedHashMap<>();
    private final Set<PartialIndex> partialIndexes = new LinkedHashSet<>();

    /// @param predicate one conjunct of the index's
    /// @param conditions those of a scan on the same columns
    private record PartialIndex(Expr predicate, Expr conditions) {}

    /// An expression, compiled, and the facts about it that would simplify the statement.
    private record Probe(
            Function<@Nullable Object[], @Nullable Constant> value, List<Fact> facts) {}

    private record Replacement(Expr expr, Expr value) {}

    private ConstantClasses(BoundStatement statement, List<Expr.Parameter> queryVectors) {
        this.statement = statement;
        this.queryVectors = queryVectors;
    }

    /// @param reads the scans that the optimizer has chosen paths for
    public static @Nullable ValueDependence of(BoundStatement statement, List<TableRead> reads) {
        ConstantClasses classes =
                new ConstantClasses(statement, QueryVectors.parametersOf(statement, reads));
        Set<Expr> indexed = new LinkedHashSet<>();
        reads.forEach(read -> classes.addIndexes(read, indexed));
        if (!indexed.isEmpty()) {
            Parameters.walk(
                    statement,
                    rel -> {
                        if (!(rel instanceof Rel.Values)) {
                            Rels.expressions(rel).forEach(expr -> classes.add(expr, indexed));
                        }
                    });
        }
        for (Fact fact : FactFolding.usefulFacts(statement)) {
            classes.probes
                    .computeIfAbsent(
                            fact.expr(),
                            expr -> new Probe(Folding.overParameters(expr), new ArrayList<>()))
                    .facts()
                    .add(fact);
        }
        return classes.probes.isEmpty()
                        && classes.wanted.isEmpty()
                        && classes.partialIndexes.isEmpty()
                        && classes.queryVectors.size() < 2
                ? null
                : classes;
    }

    /// @param indexed gets the parts of index expressions that have a constant operand
    private void addIndexes(TableRead read, Set<Expr> indexed) {
        for (BoundStatement.Assignment hidden : read.scan().hidden()) {
            TableDescriptor table = read.requireTable();
            if (table.indexes().stream()
                    .noneMatch(index ->
                            index.isPartial()
                                    && table.positionOf(index.predicateId())
                                            == hidden.position())) {
                addParts(hidden.value(), indexed);
                continue;
            }
            for (Expr predicate : Exprs.conjuncts(hidden.value())) {
                BitSet slots = Exprs.slots(predicate);
                List<Expr> conditions =
                        read.conjuncts().stream()
                                .filter(each -> Exprs.slots(each).intersects(slots))
                                .toList();
                if (conditions.stream().anyMatch(Parameters::occurIn)
                        && !Implication.holds(conditions, predicate)) {
                    partialIndexes.add(new PartialIndex(predicate, Exprs.and(conditions)));
                }
            }
        }
    }

    private static void addParts(Expr expr, Set<Expr> indexed) {
        for (Expr child : expr.children()) {
            if (child instanceof Constant) {
                indexed.add(expr);
            }
            addParts(child, indexed);
        }
    }

    private void add(Expr expr, Set<Expr> indexed) {
        List<Expr> children = expr.children();
        for (int i = 0; i < children.size(); i++) {
            for (Expr part : indexed) {
                if (isSameOperation(expr, part)) {
                    want(children.get(i), part.children().get(i));
                }
            }
            add(children.get(i), indexed);
        }
    }

    private static boolean isSameOperation(Expr expr, Expr other) {
        return expr.getClass() == other.getClass()
                && expr.children().size() == other.children().size()
                && !(expr instanceof Expr.Call call
                        && !call.callee().equals(((Expr.Call) other).callee()));
    }

    private void want(Expr expr, Expr value) {
        if (value instanceof Constant constant && Parameters.decide(expr)) {
            wanted.computeIfAbsent(expr, _ -> new HashSet<>()).add(constant);
        }
    }

    @Override
    public @Nullable List<?> classOf(@Nullable Object[] values) {
        List<Object> known = new ArrayList<>(facts(values));
        known.addAll(replacements(values));
        return known.isEmpty() ? null : known;
    }

    @Override
    public BoundStatement statementFor(@Nullable Object[] values) {
        List<Replacement> replacements = replacements(values);
        return Parameters.rewrite(
                FactFolding.apply(statement, Set.copyOf(facts(values))::contains),
                each -> {
                    for (Replacement replacement : replacements) {
                        if (replacement.expr().equals(each)) {
                            return replacement.value();
                        }
                    }
                    return each;
                });
    }

    private List<Fact> facts(@Nullable Object[] values) {
        List<Fact> holding = new ArrayList<>();
        for (Probe probe : probes.values()) {
            Constant value = probe.value().apply(values);
            for (Fact fact : probe.facts()) {
                if (value != null && fact.kind().holdsOf(value.value())) {
                    holding.add(fact);
                }
            }
        }
        return holding;
    }

    private List<Replacement> replacements(@Nullable Object[] values) {
        List<Replacement> replacements = new ArrayList<>();
        wanted.forEach((expr, among) -> {
            if (Parameters.folded(expr, values) instanceof Constant value
                    && among.contains(value)) {
                replacements.add(new Replacement(expr, value));
            }
        });
        List<Expr.Parameter> implying = new ArrayList<>();
        for (PartialIndex index : partialIndexes) {
            if (Implication.holds(
                    List.of(Parameters.folded(index.conditions(), values)), index.predicate())) {
                Parameters.collect(index.conditions(), implying);
            }
        }
        implying.forEach(each ->
                replacements.add(
                        new Replacement(each, new Constant(values[each.index()], each.type()))));
        Map<Constant, Expr.Parameter> firstWithValue = new HashMap<>();
        for (Expr.Parameter each : queryVectors) {
            Expr.Parameter first =
                    firstWithValue.putIfAbsent(
                            new Constant(values[each.index()], each.type()), each);
            if (first != null) {
                replacements.add(new Replacement(each, first));
            }
        }
        return replacements;
    }
}
