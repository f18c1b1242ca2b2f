package io.quorate.sql.bind.resolve;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.Callee;
import io.quorate.sql.algebra.Expr;
import io.quorate.sql.bind.scope.Errors;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.function.Volatility;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.TableExpression;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.value.PartitionHash;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Binds TABLESAMPLE to a condition on the hash of a row's key. There are no pages, so SYSTEM samples rows as BERNOULLI
/// does.
public final class TableSamples {
    private static final int SAMPLED_OID = -994_001;

    /// The bits of a hash that a double holds exactly.
    private static final int FRACTION_BITS = 53;

    /// Takes a key, the percentage and the seed. It is stable, so that it stays on this node.
    private static final Callee SAMPLED =
            new Callee(
                    SAMPLED_OID,
                    "tablesample",
                    null,
                    List.of(SqlType.BYTEA, SqlType.FLOAT4, SqlType.FLOAT8),
                    SqlType.BOOL,
                    false,
                    false,
                    Volatility.STABLE,
                    (_, arguments) -> isSampled(arguments));

    private TableSamples() {}

    /// @param argument binds an expression as a value of a type, which is computed once for a scan
    public static Expr condition(
            TableExpression.TableSample sample,
            int keySlot,
            BiFunction<Expression, SqlType, Expr> argument) {
        QualifiedName method = sample.method();
        if (!List.of("bernoulli", "system").contains(method.last())
                || !(method.qualifier().isEmpty()
                        || method.qualifier().equals(List.of(Schema.PG_CATALOG)))) {
            throw Errors.error(
                    ErrorCode.UNDEFINED_OBJECT,
                    "tablesample method " + String.join(".", method.parts()) + " does not exist",
                    method.position());
        }
        if (sample.arguments().size() != 1) {
            throw Errors.error(
                    ErrorCode.INVALID_TABLESAMPLE_ARGUMENT,
                    "tablesample method %s requires 1 argument, not %d"
                            .formatted(method.last(), sample.arguments().size()),
                    method.position());
        }
        Expression seed =
                sample.repeatable() != null
                        ? sample.repeatable()
                        : Expression.FunctionCall.special("random", List.of(), sample.position());
        return new Expr.Call(
                SAMPLED,
                List.of(
                        new Expr.ColumnRef(keySlot, SqlType.BYTEA),
                        argument.apply(sample.arguments().getFirst(), SqlType.FLOAT4),
                        argument.apply(seed, SqlType.FLOAT8)));
    }

    /// Throws 0A000 if the reference, which is not to stored rows, has the clause.
    public static void refuse(TableExpression.TableReference reference) {
        if (reference.sample() != null) {
            throw Errors.error(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "TABLESAMPLE clause can only be applied to tables and materialized views",
                    reference.position());
        }
    }

    private static boolean isSampled(@Nullable Object[] arguments) {
        if (!(arguments[1] instanceof Number percent)) {
            throw new QuorateException(
                    ErrorCode.INVALID_TABLESAMPLE_ARGUMENT, "TABLESAMPLE parameter cannot be null");
        }
        if (!(arguments[2] instanceof Double seed)) {
            throw new QuorateException(
                    ErrorCode.INVALID_TABLESAMPLE_REPEAT,
                    "TABLESAMPLE REPEATABLE parameter cannot be null");
        }
        double fraction = percent.doubleValue() / 100;
        if (!(fraction >= 0 && fraction <= 1)) {
            throw new QuorateException(
                    ErrorCode.INVALID_TABLESAMPLE_ARGUMENT,
                    "sample percentage must be between 0 and 100");
        }
        if (!(arguments[0] instanceof ByteSlice key)) {
            return false;
        }
        long hash = PartitionHash.ofBytes(key.toByteArray(), Double.doubleToLongBits(seed));
        return Math.scalb((double) (hash >>> (Long.SIZE - FRACTION_BITS)), -FRACTION_BITS)
                < fraction;
    }
}
