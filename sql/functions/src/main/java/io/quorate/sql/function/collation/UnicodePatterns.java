package io.quorate.sql.function.collation;

import io.quorate.sql.function.Signature;
import io.quorate.sql.function.SqlFunction;
import io.quorate.sql.function.SqlOperator;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.IcuLocale;

/// The variants of the regular-expression functions and operators for ICU collations, whose character classes follow
/// Unicode. A variant has an oid of its own, so no plan, index or other node takes it for the original.
public final class UnicodePatterns {
    /// A variant's oid is the original's plus this.
    private static final int OID_OFFSET = -1_500_000_000;

    private static final int BUILT_IN_OIDS = 16_384;

    private UnicodePatterns() {}

    /// Whether the function's second argument is a regular expression, or a pattern that becomes one.
    public static boolean hasVariant(SqlFunction function) {
        return function.name().contains("regex")
                || (function.name().equals("substring")
                        && function.argumentTypes().get(1).sameTypeAs(SqlType.TEXT));
    }

    public static boolean isVariant(int oid) {
        return oid > OID_OFFSET && oid < OID_OFFSET + BUILT_IN_OIDS;
    }

    public static int variantOid(int original) {
        return original + OID_OFFSET;
    }

    /// Any oid but a variant's is returned unchanged.
    public static int originalOid(int oid) {
        return isVariant(oid) ? oid - OID_OFFSET : oid;
    }

    public static SqlFunction variant(SqlFunction function) {
        // All locales have the same classes.
        Collation root = new Collation(0, new IcuLocale("und"));
        return new SqlFunction(
                variantOid(function.oid()),
                function.name(),
                function.argumentTypes(),
                function.variadic(),
                function.resultType(),
                function.strict(),
                function.volatility(),
                function.returnsSet(),
                function.parameters(),
                call ->
                        function.binding()
                                .bind(
                                        new Signature(
                                                call.argumentTypes(), call.resultType(), root)));
    }

    public static SqlOperator variant(SqlOperator operator) {
        SqlOperator.Negator negator = operator.negator();
        return new SqlOperator(
                variantOid(operator.oid()),
                operator.symbol(),
                operator.left(),
                operator.right(),
                operator.resultType(),
                variant(operator.function()),
                0,
                negator == null
                        ? null
                        : new SqlOperator.Negator(
                                variantOid(negator.oid()),
                                negator.symbol(),
                                variant(negator.function()),
                                0));
    }
}
