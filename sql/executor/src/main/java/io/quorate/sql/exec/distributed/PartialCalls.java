package io.quorate.sql.exec.distributed;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.algebra.AggregateCall;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.function.Accumulator;
import io.quorate.sql.function.AggregateFunction;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.PortableAccumulator;
import io.quorate.sql.function.ResolvedAggregate;
import io.quorate.sql.function.Signature;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Aggregates in two steps: the first gives for each group the state of its accumulator as bytes, the
/// second takes those states.
final class PartialCalls {
    private PartialCalls() {}

    static boolean isDivisible(AggregateCall call) {
        return !call.distinct() && PortableAccumulator.isMadeBy(call.resolved());
    }

    static AggregateCall givingStates(AggregateCall call) {
        return new AggregateCall(
                with(call.resolved(), new GivingStates(call.function().factory())),
                call.arguments(),
                false,
                List.of(),
                call.filter());
    }

    static AggregateCall takingStates(AggregateCall call, Expr state) {
        return new AggregateCall(
                with(call.resolved(), new TakingStates(call.function().factory())),
                List.of(state),
                false,
                List.of(),
                null);
    }

    static ResolvedAggregate with(ResolvedAggregate resolved, AggregateFunction.Factory factory) {
        AggregateFunction function = resolved.function();
        return new ResolvedAggregate(
                new AggregateFunction(
                        function.oid(),
                        function.name(),
                        function.argumentTypes(),
                        function.variadic(),
                        function.resultType(),
                        function.directArguments(),
                        factory),
                resolved.argumentTypes(),
                resolved.resultType());
    }

    /// Of the first step.
    record GivingStates(AggregateFunction.Factory whole) implements AggregateFunction.Factory {
        @Override
        public Accumulator create(Signature signature, CallContext context) {
            PortableAccumulator inner = (PortableAccumulator) whole.create(signature, context);
            return new Step(inner) {
                @Override
                public void add(@Nullable Object[] arguments) {
                    inner.add(arguments);
                }

                @Override
                public Object result() {
                    ByteWriter out = new ByteWriter();
                    inner.writeState(out);
                    return out.toSlice();
                }
            };
        }
    }

    /// Of the second step.
    record TakingStates(AggregateFunction.Factory whole) implements AggregateFunction.Factory {
        @Override
        public Accumulator create(Signature signature, CallContext context) {
            PortableAccumulator inner = (PortableAccumulator) whole.create(signature, context);
            return new Step(inner) {
                @Override
                public void add(@Nullable Object[] arguments) {
                    if (arguments[0] instanceof ByteSlice state) {
                        inner.mergeState(new ByteReader(state));
                    }
                }

                @Override
                public @Nullable Object result() {
                    return inner.result();
                }
            };
        }
    }

    private abstract static class Step implements Accumulator {
        private final PortableAccumulator inner;

        Step(PortableAccumulator inner) {
            this.inner = inner;
        }

        @Override
        public @Nullable Object keptValue() {
            return inner.keptValue();
        }
    }
}
