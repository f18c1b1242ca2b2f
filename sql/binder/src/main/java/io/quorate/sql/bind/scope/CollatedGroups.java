package io.quorate.sql.bind.scope;

import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.CollatedExprs;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Rel;
import io.quorate.sql.function.AggregateFunction;
import io.quorate.sql.function.ResolvedAggregate;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.ValueLocales;
import java.util.ArrayList;
import java.util.List;

/// GROUP BY over values with nondeterministic collations: rows are grouped by keys, and a group shows one of its values.
final class CollatedGroups {
    private CollatedGroups() {}

    /// A relation with the columns of the aggregate.
    ///
    /// @param locales for each of its groups
    static Rel lowered(Rel.Aggregate plain, List<ValueLocales> locales, Functions functions) {
        if (locales.stream().allMatch(ValueLocales::isEmpty)) {
            return plain;
        }
        // The projection evaluates a volatile value once.
        List<Expr> inputs = new ArrayList<>(BoundRel.references(plain.input()));
        List<Expr> groups = new ArrayList<>(plain.groups());
        List<AggregateCall> calls = new ArrayList<>(plain.calls());
        List<Expr> outputs = new ArrayList<>(BoundRel.references(plain));
        for (int i = 0; i < groups.size(); i++) {
            if (locales.get(i).isEmpty()) {
                continue;
            }
            SqlType type = groups.get(i).type();
            Expr value = new Expr.ColumnRef(inputs.size(), type);
            inputs.add(groups.get(i));
            groups.set(i, CollatedExprs.key(value, locales.get(i)));
            Expr shown = new Expr.ColumnRef(groups.size() + calls.size(), type);
            AggregateFunction any =
                    ((ResolvedAggregate) functions.resolve("any_value", List.of(SqlType.TEXT)))
                            .function();
            calls.add(
                    new AggregateCall(
                            new ResolvedAggregate(any, List.of(type), type),
                            List.of(value),
                            false,
                            List.of(),
                            null));
            Expr isRolledUp = new Expr.IsNull(new Expr.ColumnRef(i, groups.get(i).type()), false);
            outputs.set(
                    i,
                    plain.sets().isPlain()
                            ? shown
                            : new Expr.Case(
                                    List.of(isRolledUp, Expr.Constant.nullOf(type), shown), type));
        }
        for (int i = 0; i < plain.sets().questions().size(); i++) {
            outputs.set(
                    groups.size() + plain.calls().size() + i,
                    new Expr.ColumnRef(groups.size() + calls.size() + i, SqlType.INT4));
        }
        return new Rel.Project(
                new Rel.Aggregate(
                        new Rel.Project(plain.input(), inputs), groups, calls, plain.sets()),
                outputs);
    }
}
