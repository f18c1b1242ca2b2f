package io.quorate.sql.optimize.range;

import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.TableTree;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.partition.PartitionMap;
import io.quorate.sql.plan.PartitionGuard;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.row.KeyComparison;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What the conditions on one partition say of its keys through values that only the executor knows: those of subqueries,
/// outer rows and functions that need the session. [PartitionFilter] has dealt with all other values.
public final class MemberFilter {
    /// One partitioned table above the partition.
    ///
    /// @param terms whose operands are parameters that stand for `operands`
    private record Level(TableTree.Step step, List<Term> terms) {
        boolean admits(KnownValues known) {
            PartitionMap map = step.branch().map();
            for (Term term : terms) {
                if (map.ownsAny(step.partition(), PartitionFilter.slots(term, map, known))) {
                    return true;
                }
            }
            return false;
        }
    }

    private final List<Level> levels = new ArrayList<>();
    private final List<Expr> operands = new ArrayList<>();
    private final Rel.PartitionOf partition;
    private double share = 1;

    private MemberFilter(Rel.PartitionOf partition) {
        this.partition = partition;
    }

    /// Null unless the scan reads a partition, and such a value bounds a key.
    ///
    /// @param conjuncts over an outer row followed by the scan's
    public static @Nullable MemberFilter of(Rel.Scan scan, List<Expr> conjuncts, int outerWidth) {
        Rel.PartitionOf partition = scan.partition();
        if (partition == null
                || partition.tree().hasMisplacedRows()
                || (outerWidth == 0
                        && conjuncts.stream().noneMatch(MemberFilter::readsLateValue))) {
            return null;
        }
        MemberFilter filter = new MemberFilter(partition);
        for (TableTree.Step step : partition.tree().pathTo(partition.member())) {
            filter.addLevel(step, new Expr.And(conjuncts), outerWidth);
        }
        return filter.levels.isEmpty() ? null : filter;
    }

    private static boolean readsLateValue(Expr conjunct) {
        return Exprs.any(
                conjunct,
                each ->
                        each instanceof Expr.Subquery
                                || each instanceof Expr.Correlated
                                || Exprs.callsItself(each, MemberFilter::needsSession));
    }

    /// Whether [KnownValues] may be unable to compute a call. It has the time zone and the transaction's time, which is all
    /// that operators and most functions of dates need.
    private static boolean needsSession(Callee callee) {
        boolean isOfTime =
                switch (callee.resultType().kind()) {
                    case DATE, TIMESTAMP, TIMESTAMPTZ ->
                            !callee.name().equals("statement_timestamp");
                    default -> false;
                };
        return callee.runsStatements()
                || (callee.volatility() == Volatility.STABLE
                        && callee.operator() == null
                        && !isOfTime);
    }

    private void addLevel(TableTree.Step step, Expr condition, int outerWidth) {
        List<Integer> slots = partition.member().slots();
        List<KeyColumn> keys = new ArrayList<>();
        for (int key : step.branch().keys()) {
            Expr expr =
                    Exprs.mapSlots(
                            partition.tree().keys().get(key),
                            slot -> outerWidth + slots.indexOf(slot));
            keys.add(new KeyColumn(expr, false, step.branch().map().order(keys.size())));
        }
        List<Term> terms =
                new KeyPredicates(
                                keys,
                                expr ->
                                        !Exprs.isVolatile(expr)
                                                && Exprs.slots(expr).length() <= outerWidth)
                        .terms(condition);
        if (terms.stream().flatMap(term -> term.atoms().stream()).noneMatch(MemberFilter::isLate)) {
            return;
        }
        levels.add(new Level(step, terms.stream().map(this::overParameters).toList()));
        if (terms.size() == 1
                && terms.getFirst().atoms().stream()
                                .filter(Atom::fixesColumn)
                                .map(Atom::column)
                                .distinct()
                                .count()
                        == keys.size()) {
            share /= step.branch().partitions().size();
        }
    }

    private static boolean isLate(Atom atom) {
        return atom.operands().stream()
                .anyMatch(each -> !Exprs.isRowless(each) || readsLateValue(each));
    }

    /// Lists of early values are left out: they would be searched again for each outer row.
    private Term overParameters(Term term) {
        List<Atom> atoms = new ArrayList<>();
        for (Atom atom : term.atoms()) {
            if (isLate(atom)
                    || (atom.comparison() != KeyComparison.ELEMENT
                            && atom.operands().size() <= 1)) {
                List<Expr> parameters = new ArrayList<>();
                for (Expr operand : atom.operands()) {
                    parameters.add(new Expr.Parameter(operands.size(), operand.type()));
                    operands.add(operand);
                }
                atoms.add(
                        new Atom(
                                atom.column(),
                                atom.comparison(),
                                parameters,
                                atom.conversion(),
                                atom.source()));
            }
        }
        return new Term(atoms, false);
    }

    /// About which fraction of all outer rows leads to this partition.
    public double share() {
        return Math.max(share, 1.0 / partition.scanned());
    }

    public PartitionGuard guard(Function<Expr, Scalar> compiler) {
        List<Level> all = List.copyOf(levels);
        return new PartitionGuard(
                operands.stream().map(compiler).toList(),
                (values, format) -> {
                    KnownValues known = KnownValues.ofRun(values, format);
                    for (Level level : all) {
                        if (!level.admits(known)) {
                            return false;
                        }
                    }
                    return true;
                });
    }
}
