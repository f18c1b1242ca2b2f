package io.quorate.sql.optimize;

import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.algebra.Rel.JoinKind;
import java.util.List;

/// Inner joins of tables alone. No rule has to move a condition into them: [JoinPlanner] gives each table those
/// that are its own, once the join has them all.
final class TableJoins {
    private TableJoins() {}

    static boolean is(Rel rel) {
        return rel instanceof Rel.Join join
                && join.kind() == JoinKind.INNER
                && isPart(join.left())
                && isPart(join.right());
    }

    private static boolean isPart(Rel rel) {
        return rel instanceof Rel.Scan
                || rel instanceof Rel.Filter filter && filter.input() instanceof Rel.Scan
                || is(rel);
    }

    /// The relation in which such joins have the conditions that stood over them.
    static Rel withConditions(Rel rel) {
        if (rel instanceof Rel.Filter filter
                && filter.input() instanceof Rel.Join join
                && is(join)) {
            return new Rel.Join(
                    join.kind(),
                    join.left(),
                    join.right(),
                    Exprs.and(List.of(join.condition(), filter.condition())));
        }
        List<Rel> inputs = rel.inputs();
        return inputs.isEmpty() || is(rel)
                ? rel
                : rel.withInputs(inputs.stream().map(TableJoins::withConditions).toList());
    }
}
