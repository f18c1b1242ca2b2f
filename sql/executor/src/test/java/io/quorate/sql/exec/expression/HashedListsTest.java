package io.quorate.sql.exec.expression;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.exec.coprocessor.PureContext;
import io.quorate.sql.exec.runtime.Evaluator;
import io.quorate.sql.exec.runtime.Frame;
import io.quorate.sql.function.ResolvedOperator;
import io.quorate.sql.function.resolve.Functions;
import io.quorate.sql.function.resolve.Operators;
import io.quorate.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Long lists are searched without a comparison for each of their values.
class HashedListsTest {
    private static final int VALUES = 1_000;
    private static final int ROWS = 200;
    private static final Operators OPERATORS = Functions.builtin().operators();
    private static final Expr FIRST = new Expr.ColumnRef(0, SqlType.INT4);
    private static final Expr SECOND = new Expr.ColumnRef(1, SqlType.INT4);

    private int comparisons;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anArrayIsHashed(boolean all) {
        Expr array =
                new Expr.ArrayOf(
                        evenNumbers(), Objects.requireNonNull(SqlType.arrayOf(SqlType.INT4)));
        assertThat(matches(new Expr.QuantifiedArray(counted(all ? "<>" : "="), all, FIRST, array)))
                .isEqualTo(ROWS / 2);
        assertThat(comparisons).isLessThanOrEqualTo(VALUES);
    }

    @Test
    void aListOfComputedValuesIsHashed() {
        Callee plus = Callee.of(OPERATORS.resolve("+", SqlType.INT4, SqlType.INT4));
        List<Expr> children = new ArrayList<>(List.of(FIRST));
        evenNumbers().forEach(value -> children.add(new Expr.Call(plus, List.of(value, value))));
        assertThat(matches(new Expr.InList(counted("="), children, false))).isEqualTo(ROWS / 4);
        assertThat(comparisons).isZero();
    }

    @Test
    void aListOfRowsIsHashed() {
        Callee equal = counted("=");
        List<Expr> branches = new ArrayList<>();
        for (Expr value : evenNumbers()) {
            branches.add(
                    new Expr.And(
                            List.of(
                                    new Expr.Call(equal, List.of(FIRST, value)),
                                    new Expr.Call(equal, List.of(SECOND, value)))));
        }
        assertThat(matches(new Expr.Or(branches))).isEqualTo(ROWS / 2);
        assertThat(comparisons).isZero();
    }

    /// Rows with more patterns of NULLs than there are tables for.
    @Test
    void nullsGiveWhatComparingEachRowGives() {
        int width = 5;
        SqlType[] types = Collections.nCopies(width, SqlType.INT8).toArray(SqlType[]::new);
        SplittableRandom random = new SplittableRandom(1);
        @Nullable Object[] values = randomValues(random, 40 * width, 3);
        ValueSet set = new ValueSet(types, values);
        for (int i = 0; i < 2_000; i++) {
            @Nullable Object[] probe = randomValues(random, width, 25);
            Boolean expected = false;
            for (int start = 0;
                    start < values.length && !Boolean.TRUE.equals(expected);
                    start += width) {
                boolean differs = false;
                boolean unknown = false;
                for (int column = 0; column < width; column++) {
                    Object value = values[start + column];
                    unknown |= value == null || probe[column] == null;
                    differs |=
                            value != null && probe[column] != null && !value.equals(probe[column]);
                }
                if (!differs) {
                    expected = unknown ? null : Boolean.TRUE;
                }
            }
            assertThat(set.contains(probe)).as(Arrays.toString(probe)).isEqualTo(expected);
        }
    }

    private static @Nullable Object[] randomValues(
            SplittableRandom random, int count, int nullPercent) {
        @Nullable Object[] values = new Object[count];
        for (int i = 0; i < count; i++) {
            values[i] = random.nextInt(100) < nullPercent ? null : (Object) random.nextLong(3);
        }
        return values;
    }

    private static List<Expr> evenNumbers() {
        return IntStream.range(0, VALUES)
                .<Expr>mapToObj(i -> new Expr.Constant(2L * i, SqlType.INT4))
                .toList();
    }

    private Callee counted(String symbol) {
        ResolvedOperator real = OPERATORS.resolve(symbol, SqlType.INT4, SqlType.INT4);
        return Callee.of(
                new ResolvedOperator(
                        real.operator(),
                        real.argumentTypes(),
                        real.resultType(),
                        (context, arguments) -> {
                            comparisons++;
                            return real.implementation().call(context, arguments);
                        }));
    }

    private static long matches(Expr condition) {
        Evaluator evaluator = ExpressionCompiler.evaluatorOf(condition);
        Frame frame = Frame.ofExpressions(PureContext.INSTANCE);
        return LongStream.range(0, ROWS)
                .filter(i -> evaluator.holds(frame, new Object[] {i, i}))
                .count();
    }
}
