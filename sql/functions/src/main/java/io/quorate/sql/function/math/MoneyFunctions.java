package io.quorate.sql.function.math;

import static io.quorate.sql.function.registry.Args.doubleAt;
import static io.quorate.sql.function.registry.Args.longAt;

import io.quorate.sql.function.Implementation;
import io.quorate.sql.function.registry.Comparisons;
import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.SqlType;
import java.util.List;

/// Operators and functions of money, which is counted in cents.
public final class MoneyFunctions {
    private static final String[] SMALL = {
        "zero",
        "one",
        "two",
        "three",
        "four",
        "five",
        "six",
        "seven",
        "eight",
        "nine",
        "ten",
        "eleven",
        "twelve",
        "thirteen",
        "fourteen",
        "fifteen",
        "sixteen",
        "seventeen",
        "eighteen",
        "nineteen"
    };
    private static final String[] TENS = {
        "", "ten", "twenty", "thirty", "forty", "fifty", "sixty", "seventy", "eighty", "ninety"
    };
    private static final String[] THOUSANDS = {
        "quadrillion", "trillion", "billion", "million", "thousand"
    };

    private MoneyFunctions() {}

    public static void register(Registry registry) {
        Comparisons.equalityAndOrder(registry, "cash_%s", SqlType.MONEY);
        Comparisons.extremes(registry, "cash", SqlType.MONEY);
        registry.function("cash_pl", exact((a, b) -> Math.addExact(a, b)));
        registry.function("cash_mi", exact((a, b) -> Math.subtractExact(a, b)));
        for (String integer : List.of("int2", "int4", "int8")) {
            registry.function("cash_mul_" + integer, exact(Math::multiplyExact));
            registry.function(integer + "_mul_cash", exact(Math::multiplyExact));
            registry.function("cash_div_" + integer, exact(MoneyFunctions::divide));
        }
        for (String number : List.of("flt4", "flt8")) {
            registry.function(
                    "cash_mul_" + number, (c, a) -> rounded(longAt(a, 0) * doubleAt(a, 1)));
            registry.function(
                    number + "_mul_cash", (c, a) -> rounded(doubleAt(a, 0) * longAt(a, 1)));
            registry.function(
                    "cash_div_" + number,
                    (c, a) -> rounded(longAt(a, 0) / divisor(doubleAt(a, 1))));
        }
        registry.function("cash_div_cash", (c, a) -> longAt(a, 0) / divisor((double) longAt(a, 1)));
        registry.function("cash_words", (c, a) -> words(longAt(a, 0)));
    }

    /// Throws an `ArithmeticException` where the result does not fit.
    @FunctionalInterface
    private interface Exact {
        long apply(long left, long right);
    }

    private static Implementation exact(Exact operator) {
        return (context, a) -> {
            try {
                return operator.apply(longAt(a, 0), longAt(a, 1));
            } catch (ArithmeticException overflow) {
                throw FunctionErrors.outOfRange(SqlType.MONEY);
            }
        };
    }

    private static long divide(long amount, long divisor) {
        if (divisor == 0) {
            throw FunctionErrors.divisionByZero();
        }
        return Math.divideExact(amount, divisor);
    }

    private static double divisor(double value) {
        if (value == 0) {
            throw FunctionErrors.divisionByZero();
        }
        return value;
    }

    private static long rounded(double cents) {
        double whole = Math.rint(cents);
        if (!(Math.abs(whole) < 0x1p63)) {
            throw FunctionErrors.outOfRange(SqlType.MONEY);
        }
        return (long) whole;
    }

    /// `One hundred twenty three dollars and forty five cents`. The blanks are PostgreSQL's.
    private static String words(long amount) {
        StringBuilder out = new StringBuilder(amount < 0 ? "minus " : "");
        int begin = out.length();
        long dollars = Long.divideUnsigned(Math.abs(amount), 100);
        int cents = (int) Long.remainderUnsigned(Math.abs(amount), 100);
        long unit = 1_000_000_000_000_000L;
        for (String thousand : THOUSANDS) {
            int group = (int) (dollars / unit % 1000);
            if (group > 0) {
                out.append(below1000(group)).append(' ').append(thousand).append(' ');
            }
            unit /= 1000;
        }
        int last = (int) (dollars % 1000);
        out.append(last > 0 || out.length() == begin ? below1000(last) : "");
        out.append(dollars == 1 ? " dollar and " : " dollars and ").append(below1000(cents));
        out.append(cents == 1 ? " cent" : " cents");
        out.setCharAt(0, Character.toUpperCase(out.charAt(0)));
        return out.toString();
    }

    private static String below1000(int number) {
        String hundreds = number < 100 ? "" : SMALL[number / 100] + " hundred";
        int rest = number % 100;
        if (rest == 0) {
            return number == 0 ? SMALL[0] : hundreds;
        }
        String joint = hundreds.isEmpty() ? "" : rest < 20 ? " and " : " ";
        String tens = TENS[rest / 10] + (rest % 10 == 0 ? "" : " " + SMALL[rest % 10]);
        return hundreds + joint + (rest < 20 ? SMALL[rest] : tens);
    }
}
