package io.quorate.sql.optimize.variant;

import io.quorate.sql.algebra.BoundStatement;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Rels;
import io.quorate.sql.optimize.normalize.Parameters;
import io.quorate.sql.optimize.range.TableRead;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Finds the parameters from which a statement measures distances. Clients send one vector as
/// several parameters, for the order, a bound and a window, and a plan must know that they are equal.
final class QueryVectors {
    private final Set<Integer> distanceFunctions = new HashSet<>();
    private final Set<Expr.Parameter> parameters = new LinkedHashSet<>();

    private QueryVectors() {}

    /// Returns the parameters in the operands of the distances that the scanned tables have indexes for.
    static List<Expr.Parameter> parametersOf(BoundStatement statement, List<TableRead> reads) {
        QueryVectors found = new QueryVectors();
        reads.forEach(read -> found.distanceFunctions.addAll(read.distanceFunctions()));
        if (!found.distanceFunctions.isEmpty()) {
            Parameters.walk(statement, rel -> Rels.expressions(rel).forEach(found::visit));
        }
        return List.copyOf(found.parameters);
    }

    private void visit(Expr expr) {
        if (expr instanceof Expr.Call call && distanceFunctions.contains(call.callee().oid())) {
            collect(call);
        } else {
            expr.children().forEach(this::visit);
        }
    }

    private void collect(Expr expr) {
        if (expr instanceof Expr.Parameter parameter) {
            parameters.add(parameter);
        } else if (expr instanceof Expr.Subquery subquery) {
            Rels.walk(
                    subquery.query(),
                    rel ->
                            Rels.expressions(rel)
                                    .forEach(each -> Parameters.collect(each, parameters)));
        }
        expr.children().forEach(this::collect);
    }
}
