package io.quorate.sql.optimize.rel;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.algebra.Rels;
import org.apache.calcite.rel.RelNode;
import org.apache.calcite.rel.core.Sort;
import org.jspecify.annotations.Nullable;

/// Finds operators for which it matters how many rows they process.
public final class SideEffects {
    private SideEffects() {}

    /// Whether the node or any below it calls a volatile function, or locks or changes rows.
    public static boolean in(RelNode node) {
        RelNode logical = Nodes.logical(node);
        boolean here =
                switch (logical) {
                    case AlgebraRel algebra -> Rels.isVolatile(algebra.operator());
                    case LogicalScan scan ->
                            scan.read().conjuncts().stream().anyMatch(Exprs::isVolatile);
                    case Sort sort -> {
                        SortSpec spec = Nodes.spec(sort);
                        yield isVolatile(spec.limit()) || isVolatile(spec.offset());
                    }
                    default -> false;
                };
        return here || logical.getInputs().stream().anyMatch(SideEffects::in);
    }

    private static boolean isVolatile(@Nullable Expr expr) {
        return expr != null && Exprs.isVolatile(expr);
    }
}
