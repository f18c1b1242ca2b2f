package io.quorate.sql.optimize.rel;

import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Exprs;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import org.apache.calcite.rel.type.RelDataType;
import org.apache.calcite.sql.SqlFunction;
import org.apache.calcite.sql.SqlFunctionCategory;
import org.apache.calcite.sql.SqlKind;
import org.apache.calcite.sql.type.ReturnTypes;
import org.jspecify.annotations.Nullable;

/// An expression as a Calcite function of those operands that read columns. Other operands, such as the
/// constants of an IN list, stay inside the function and cost Calcite nothing.
final class ExprOperator extends SqlFunction {
    private final Expr template;
    private final BitSet exposed;
    private final int hash;

    /// @param exposed the positions of the children that become operands
    static ExprOperator of(Expr expr, BitSet exposed, RelDataType type) {
        Expr template = expr;
        if (!exposed.isEmpty()) {
            List<Expr> children = new ArrayList<>(expr.children());
            exposed.stream()
                    .forEach(i -> children.set(i, new Expr.ColumnRef(i, children.get(i).type())));
            template = expr.withChildren(children);
        }
        return new ExprOperator(template, exposed, template.hashCode(), type);
    }

    private ExprOperator(Expr template, BitSet exposed, int hash, RelDataType type) {
        super(
                "f" + hash,
                SqlKind.OTHER_FUNCTION,
                ReturnTypes.explicit(type),
                null,
                null,
                SqlFunctionCategory.USER_DEFINED_FUNCTION);
        this.template = template;
        this.exposed = exposed;
        this.hash = hash;
    }

    Expr apply(List<Expr> operands) {
        if (operands.isEmpty()) {
            return template;
        }
        List<Expr> children = new ArrayList<>(template.children());
        Iterator<Expr> next = operands.iterator();
        exposed.stream().forEach(i -> children.set(i, next.next()));
        return template.withChildren(children);
    }

    @Override
    public boolean isDeterministic() {
        return !Exprs.isVolatile(template);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof ExprOperator that
                        && hash == that.hash
                        && template.equals(that.template));
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
