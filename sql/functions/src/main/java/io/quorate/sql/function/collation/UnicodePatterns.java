package io.quorate.sql.function.collation;

import io.quorate.sql.function.SqlFunction;
import io.quorate.sql.function.SqlOperator;
import io.quorate.sql.regex.CharClasses;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.IcuLocale;

/// The variants of the regular-expression and JSON path functions and operators that have the character classes of a
/// locale. A variant has an oid of its own, so no plan, index or other node takes it for the original. The
/// functions that map or ignore case have variants too, for collations with the order of code points.
public final class UnicodePatterns {
    /// A variant's oid is the original's plus the offset of its classes.
    private static final int UNICODE_OFFSET = -1_500_000_000;

    private static final int GLIBC_OFFSET = -1_600_000_000;
    private static final int C_UTF8_OFFSET = -1_700_000_000;
    private static final int UNICODE_FAST_OFFSET = -1_800_000_000;
    private static final int ASCII_OFFSET = -1_900_000_000;

    private UnicodePatterns() {}

    /// Whether the function's second argument is a regular expression, or a pattern that becomes one.
    public static boolean hasVariant(SqlFunction function) {
        return function.name().contains("regex")
                || (function.name().equals("substring")
                        && function.argumentTypes().get(1).sameTypeAs(SqlType.TEXT));
    }

    /// Whether the built-in function of this name applies a JSON path.
    public static boolean appliesPath(String name) {
        return name.startsWith("jsonb_path_");
    }

    public static boolean isVariant(int oid) {
        return classesOf(oid) != CharClasses.DEFAULT;
    }

    public static CharClasses classesOf(IcuLocale locale) {
        return locale.followsGlibc() ? CharClasses.GLIBC : CharClasses.UNICODE;
    }

    public static CharClasses classesOf(int oid) {
        if (oid < 0) {
            for (CharClasses classes : CharClasses.values()) {
                if (oid > offsetOf(classes) && oid < offsetOf(classes) + SqlType.FIRST_USER_OID) {
                    return classes;
                }
            }
        }
        return CharClasses.DEFAULT;
    }

    public static int variantOid(int original, CharClasses classes) {
        return original + offsetOf(classes);
    }

    private static int offsetOf(CharClasses classes) {
        return switch (classes) {
            case DEFAULT -> 0;
            case UNICODE -> UNICODE_OFFSET;
            case GLIBC -> GLIBC_OFFSET;
            case C_UTF8 -> C_UTF8_OFFSET;
            case UNICODE_FAST -> UNICODE_FAST_OFFSET;
            case ASCII -> ASCII_OFFSET;
        };
    }

    /// Any oid but a variant's is returned unchanged.
    public static int originalOid(int oid) {
        return oid - offsetOf(classesOf(oid));
    }

    public static SqlFunction variant(SqlFunction function, CharClasses classes) {
        return new SqlFunction(
                variantOid(function.oid(), classes),
                function.name(),
                function.argumentTypes(),
                function.variadic(),
                function.resultType(),
                function.strict(),
                function.volatility(),
                function.returnsSet(),
                function.parameters(),
                call -> function.binding().bind(call.with(classes)));
    }

    public static SqlOperator variant(SqlOperator operator, CharClasses classes) {
        SqlOperator.Negator negator = operator.negator();
        return new SqlOperator(
                variantOid(operator.oid(), classes),
                operator.symbol(),
                operator.left(),
                operator.right(),
                operator.resultType(),
                variant(operator.function(), classes),
                0,
                negator == null
                        ? null
                        : new SqlOperator.Negator(
                                variantOid(negator.oid(), classes),
                                negator.symbol(),
                                variant(negator.function(), classes),
                                0));
    }
}
