package io.quorate.sql.optimize.normalize;

import io.quorate.sql.algebra.EqualityList;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import java.util.ArrayList;
import java.util.List;

/// Finds the subqueries and UNION branches whose constant outputs fail a condition above them, as `SELECT 'a' AS kind`
/// fails `kind = 'b'`. Each gets a FALSE filter, so that folding removes it.
final class ExcludedBranches {
    private final ConstantFolding folding;

    private ExcludedBranches(ConstantFolding folding) {
        this.folding = folding;
    }

    /// Does not enter the queries inside expressions or lateral sides.
    static Rel marked(Rel query, ConstantFolding folding) {
        return hasCandidate(query, false)
                ? new ExcludedBranches(folding).marked(query, List.of())
                : query;
    }

    private static boolean hasCandidate(Rel rel, boolean isFiltered) {
        if (isFiltered
                && rel instanceof Rel.Project project
                && project.expressions().stream().anyMatch(EqualityList::isFixed)) {
            return true;
        }
        for (Rel input : rel.inputs()) {
            if (hasCandidate(
                    input, isFiltered || rel instanceof Rel.Filter || rel instanceof Rel.Join)) {
                return true;
            }
        }
        return false;
    }

    /// @param known conjuncts that a row of the relation must satisfy in order to matter
    private Rel marked(Rel rel, List<Expr> known) {
        if (rel instanceof Rel.Filter filter && filter.condition().equals(Expr.Constant.FALSE)) {
            return rel;
        }
        if (rel instanceof Rel.Project project) {
            return projection(project, known);
        }
        boolean isUnion = rel instanceof Rel.SetOperation set && set.kind() == Rel.SetKind.UNION;
        List<Rel> inputs = new ArrayList<>();
        for (Rel input : rel.inputs()) {
            inputs.add(
                    marked(
                            input,
                            isUnion ? known : KnownConditions.ofInput(rel, known, inputs.size())));
        }
        return rel.withInputs(inputs);
    }

    private Rel projection(Rel.Project project, List<Expr> known) {
        List<Expr> outputs = project.expressions();
        List<Expr> passed = new ArrayList<>();
        for (Expr conjunct : known) {
            List<Expr> read = Exprs.slots(conjunct).stream().mapToObj(outputs::get).toList();
            if (read.stream().anyMatch(EqualityList::isFixed)
                    && neverHolds(Exprs.replaceColumns(conjunct, outputs))) {
                return new Rel.Filter(project, Expr.Constant.FALSE);
            }
            if (read.stream().allMatch(ExcludedBranches::isColumn)) {
                passed.add(Exprs.replaceColumns(conjunct, outputs));
            }
        }
        return new Rel.Project(marked(project.input(), passed), outputs);
    }

    private static boolean isColumn(Expr output) {
        return (output instanceof Expr.Cast cast ? cast.operand() : output)
                instanceof Expr.ColumnRef;
    }

    private boolean neverHolds(Expr condition) {
        return folding.is(
                ConstantFolding.fold(new Expr.IsTruth(fixedPart(condition), true, false)),
                Fact.Kind.FALSE);
    }

    /// A condition without columns that is true whenever the given one is.
    private static Expr fixedPart(Expr condition) {
        if (condition instanceof Expr.And || condition instanceof Expr.Or) {
            return condition.withChildren(
                    condition.children().stream().map(ExcludedBranches::fixedPart).toList());
        }
        return EqualityList.isFixed(condition) ? condition : Expr.Constant.TRUE;
    }
}
