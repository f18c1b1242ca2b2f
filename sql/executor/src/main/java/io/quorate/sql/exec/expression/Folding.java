package io.quorate.sql.exec.expression;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.algebra.Expr.Constant;
import io.quorate.sql.algebra.Exprs;
import io.quorate.sql.exec.coprocessor.PureContext;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.type.Coercion;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.value.HeapSize;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Computes what is the same in every run when the plan is made. What fails is left to the run that
/// computes it, if one ever does: the error is that run's.
public final class Folding {

    private Folding() {}

    /// The converted constant, or null where the conversion refuses it.
    static @Nullable Evaluator tryFold(@Nullable Object value, Coercion coercion) {
        Object folded;
        try {
            folded = counted(coercion.apply(value, SessionFormat.DEFAULT));
        } catch (QuorateException refused) {
            return null;
        }
        return (frame, row) -> folded;
    }

    /// The value of an immutable expression over constants, or null where computing it fails.
    public static @Nullable Constant tryCompute(Expr expr) {
        return tryCompute(expr, PureContext.FOLDING);
    }

    /// The same for an expression that needs no more of a session than its formats and the time of its transaction.
    public static @Nullable Constant tryCompute(Expr expr, SessionFormat format) {
        return tryCompute(expr, PureContext.at(format));
    }

    private static @Nullable Constant tryCompute(Expr expr, CallContext context) {

        Evaluator evaluator = ExpressionCompiler.evaluatorOf(expr);
        try {
            Frame frame = Frame.ofExpressions(context);
            return new Constant(counted(evaluator.evaluate(frame, Evaluator.NO_ROW)), expr.type());
        } catch (QuorateException refused) {
            return null;
        }
    }

    /// What an immutable expression over one column gives for each of its values; NULL where computing it fails.
    ///
    /// @param expr over a row that has the value in every slot that it reads
    public static List<@Nullable Object> computeAll(Expr expr, List<Object> values) {
        Evaluator evaluator = ExpressionCompiler.evaluatorOf(Exprs.mapSlots(expr, _ -> 0));
        Frame frame = Frame.ofExpressions(PureContext.INSTANCE);
        List<@Nullable Object> results = new ArrayList<>(values.size());
        for (Object value : values) {
            try {
                results.add(counted(evaluator.evaluate(frame, new @Nullable Object[] {value})));
            } catch (QuorateException refused) {
                results.add(null);
            }
        }
        return results;
    }

    /// Compiles an immutable expression over parameters. The function takes their values, and gives null where computing fails.
    public static Function<@Nullable Object[], @Nullable Constant> overParameters(Expr expr) {
        Evaluator evaluator =
                ExpressionCompiler.evaluatorOf(
                        Exprs.rewrite(
                                expr,
                                each ->
                                        each instanceof Expr.Parameter parameter
                                                ? new Expr.ColumnRef(
                                                        parameter.index(), parameter.type())
                                                : each));
        return values -> {
            try {
                return new Constant(
                        evaluator.evaluate(Frame.ofExpressions(PureContext.FOLDING), values),
                        expr.type());
            } catch (QuorateException refused) {
                Cancellation.check();
                return null;
            }
        };
    }

    /// The plan keeps the value.
    private static @Nullable Object counted(@Nullable Object value) {
        StatementMemory.addToPlan(HeapSize.of(value));
        return value;
    }
}
