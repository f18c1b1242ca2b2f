package io.quorate.sql.exec.distributed;

import io.quorate.sql.exec.coprocessor.PureContext;
import io.quorate.sql.exec.expression.ExpressionCompiler;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.exec.runtime.GroupKey;
import io.quorate.sql.plan.Scalar;
import io.quorate.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Hashes of rows by some keys: equal for equal keys, on every node.
public final class RowHash {
    private final Evaluator[] keys;
    private final SqlType[] types;
    private final Frame frame = Frame.ofExpressions(PureContext.INSTANCE);

    /// @param types by which the keys are compared
    public RowHash(List<Scalar> keys, List<SqlType> types) {
        this.keys = keys.stream().map(ExpressionCompiler::evaluatorOf).toArray(Evaluator[]::new);
        this.types = GroupKey.types(types);
    }

    public int of(@Nullable Object[] row) {
        return new GroupKey(types, Evaluator.all(keys, frame, row)).hashCode();
    }
}
