package io.quorate.sql.function;

/// The variants of built-in functions and operators that behave as in a PostgreSQL after 15. An
/// implementation learns from [Signature#isRevised] which of the two is called.
///
/// A variant has an oid of its own, so no plan, index or other node takes it for the original.
/// Definitions never store that oid: the binder chooses by the database each time.
public final class Revisions {
    /// A variant's oid is the original's plus this.
    private static final int OFFSET = -1_400_000_000;

    private static final int BUILT_IN_OIDS = 16_384;

    /// `date_trunc` with a time zone, whose variant differs only in being immutable.
    public static final int ZONED_DATE_TRUNC = 1284;

    private Revisions() {}

    public static boolean isVariant(int oid) {
        return oid > OFFSET && oid < OFFSET + BUILT_IN_OIDS;
    }

    /// Any oid but a variant's is returned unchanged.
    public static int originalOid(int oid) {
        return isVariant(oid) ? oid - OFFSET : oid;
    }

    public static SqlFunction variant(SqlFunction function) {
        return new SqlFunction(
                function.oid() + OFFSET,
                function.name(),
                function.argumentTypes(),
                function.variadic(),
                function.resultType(),
                function.strict(),
                function.oid() == ZONED_DATE_TRUNC ? Volatility.IMMUTABLE : function.volatility(),
                function.returnsSet(),
                function.parameters(),
                call -> function.binding().bind(call.revised()));
    }

    /// The variant has neither a commutator nor a negator.
    public static SqlOperator variant(SqlOperator operator) {
        return new SqlOperator(
                operator.oid() + OFFSET,
                operator.symbol(),
                operator.left(),
                operator.right(),
                operator.resultType(),
                variant(operator.function()),
                0,
                null);
    }
}
