package io.quorate.sql.exec;

import io.quorate.common.memory.MemoryPool;
import io.quorate.common.memory.StatementMemory;
import io.quorate.region.api.RowPrograms;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.exec.coprocessor.FragmentPrograms;
import io.quorate.sql.exec.coprocessor.PureContext;
import io.quorate.sql.exec.coprocessor.RowFunctions;
import io.quorate.sql.exec.expression.ExpressionCompiler;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.type.ValueSize;

/// The expressions of fragments, compiled as those of the gateway.
public final class RowClosures implements RowFunctions {
    /// The values of a whole batch are alive together; those of this size are counted until it ends.
    private static final int PINNED_BYTES_MIN = 512;

    private final Frame frame = Frame.ofExpressions(PureContext.INSTANCE);

    private RowClosures() {}

    /// What the regions of a node run for SQL.
    public static RowPrograms programs(Functions functions, MemoryPool memory) {
        return new FragmentPrograms(functions, RowClosures::new, memory);
    }

    @Override
    public RowFunction compile(Expr expr) {
        Evaluator evaluator = ExpressionCompiler.evaluatorOf(expr);
        return row -> {
            Object value = evaluator.evaluate(frame, row);
            long bytes = ValueSize.estimate(value);
            if (bytes >= PINNED_BYTES_MIN) {
                StatementMemory.pin(bytes);
            }
            return value;
        };
    }
}
