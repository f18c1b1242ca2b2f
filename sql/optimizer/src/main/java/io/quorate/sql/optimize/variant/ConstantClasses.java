package io.quorate.sql.optimize.variant;

import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Expr.Constant;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Implication;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.optimize.normalize.Parameters;
import io.quorate.sql.optimize.range.TableRead;
import io.quorate.sql.plan.ValueDependence;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Classes of runs that agree in the values that the optimizer can use only as constants: the truth of `$1 IS NULL` or of a
/// CASE's condition, the key of an indexed `j ->> $1`, and values that imply the predicate of a partial index.
public final class ConstantClasses implements ValueDependence {
    private final BoundStatement statement;

    /// The expressions that become constants, each with the values for which it does. Empty for any value.
    private final Map<Expr, Set<Constant>> wanted = new LinkedHashMap<>();

    private final Set<PartialIndex> partialIndexes = new LinkedHashSet<>();

    /// @param predicate one conjunct of the index's
    /// @param conditions those of a scan on the same columns
    private record PartialIndex(Expr predicate, Expr conditions) {}

    private record Replacement(Expr expr, Constant value) {}

    private ConstantClasses(BoundStatement statement) {
        this.statement = statement;
    }

    /// @param reads the scans that the optimizer has chosen paths for
    public static @Nullable ValueDependence of(BoundStatement statement, List<TableRead> reads) {
        ConstantClasses classes = new ConstantClasses(statement);
        Set<Expr> indexed = new LinkedHashSet<>();
        reads.forEach(read -> classes.addIndexes(read, indexed));
        Parameters.walk(
                statement,
                rel -> {
                    boolean isCondition = rel instanceof Rel.Filter || rel instanceof Rel.Join;
                    if (isCondition || (!reads.isEmpty() && !(rel instanceof Rel.Values))) {
                        Rels.expressions(rel)
                                .forEach(expr -> classes.add(expr, isCondition, indexed));
                    }
                });
        return classes.wanted.isEmpty() && classes.partialIndexes.isEmpty() ? null : classes;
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

    private void add(Expr expr, boolean isCondition, Set<Expr> indexed) {
        if (isCondition && expr.type().kind() == TypeKind.BOOL && Parameters.decide(expr)) {
            wanted.put(expr, Set.of());
            return;
        }
        List<Expr> children = expr.children();
        if (expr instanceof Expr.Subquery subquery
                && subquery.kind() == Expr.SubqueryKind.EXISTS
                && subquery.query() instanceof Rel.Limit limit
                && limit.limit() != null) {
            want(limit.limit(), new Constant(1L, SqlType.INT8));
        }
        for (int i = 0; i < children.size(); i++) {
            boolean isElse = i == children.size() - 1;
            if (expr instanceof Expr.CaseOf && i % 2 == 1 && !isElse) {
                want(children.getFirst(), children.get(i));
            }
            for (Expr part : indexed) {
                if (isSameOperation(expr, part)) {
                    want(children.get(i), part.children().get(i));
                }
            }
            add(
                    children.get(i),
                    isCondition || (expr instanceof Expr.Case && i % 2 == 0 && !isElse),
                    indexed);
        }
    }

    private static boolean isSameOperation(Expr expr, Expr other) {
        return expr.getClass() == other.getClass()
                && expr.children().size() == other.children().size()
                && !(expr instanceof Expr.Call call
                        && !call.callee().equals(((Expr.Call) other).callee()));
    }

    private void want(Expr expr, Expr value) {
        if (value instanceof Constant constant
                && Parameters.decide(expr)
                && !Set.of().equals(wanted.get(expr))) {
            wanted.computeIfAbsent(expr, _ -> new HashSet<>()).add(constant);
        }
    }

    @Override
    public @Nullable List<?> classOf(@Nullable Object[] values) {
        List<Replacement> replacements = replacements(values);
        return replacements.isEmpty() ? null : replacements;
    }

    @Override
    public BoundStatement statementFor(@Nullable Object[] values) {
        List<Replacement> replacements = replacements(values);
        return Parameters.rewrite(
                statement,
                each -> {
                    for (Replacement replacement : replacements) {
                        if (replacement.expr().equals(each)) {
                            return replacement.value();
                        }
                    }
                    return each;
                });
    }

    private List<Replacement> replacements(@Nullable Object[] values) {
        List<Replacement> replacements = new ArrayList<>();
        wanted.forEach((expr, among) -> {
            if (Parameters.folded(expr, values) instanceof Constant value
                    && (among.isEmpty() || among.contains(value))) {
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
        return replacements;
    }
}
