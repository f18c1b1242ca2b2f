package io.quorate.sql.function;

import io.quorate.sql.type.SqlType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A row of `pg_operator`.
///
/// @param left null for a prefix operator
/// @param commutatorOid the operator that takes the sides the other way round, 0 for none
/// @param negator the operator that says the opposite; null for none
public record SqlOperator(
        int oid,
        String symbol,
        @Nullable SqlType left,
        SqlType right,
        SqlType resultType,
        SqlFunction function,
        int commutatorOid,
        @Nullable Negator negator) {
    /// The fields in which an operator's negator differs from it.
    public record Negator(int oid, String symbol, SqlFunction function, int commutatorOid) {}

    /// 0 for none.
    public int negatorOid() {
        return negator == null ? 0 : negator.oid();
    }

    /// The operator that says the opposite; null if there is none.
    public @Nullable SqlOperator negated() {
        return negator == null
                ? null
                : new SqlOperator(
                        negator.oid(),
                        negator.symbol(),
                        left,
                        right,
                        resultType,
                        negator.function(),
                        negator.commutatorOid(),
                        new Negator(oid, symbol, function, commutatorOid));
    }

    /// The oids of the one or two operand types.
    public List<Long> operandTypes() {
        return left == null
                ? List.of((long) right.oid())
                : List.of((long) left.oid(), (long) right.oid());
    }
}
