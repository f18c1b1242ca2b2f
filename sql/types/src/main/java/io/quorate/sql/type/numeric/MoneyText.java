package io.quorate.sql.type.numeric;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.decimal.Decimals;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeErrors;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Amounts of money as text, as PostgreSQL has them where `lc_monetary` is `C` or `en_US`: `$1,234.56`.
public final class MoneyText {
    /// A sign or an opening parenthesis, and the dollar, before or after each other; digits with commas
    /// anywhere; a closing parenthesis, a sign or the dollar.
    private static final Pattern AMOUNT =
            Pattern.compile(
                    "\\s*(?:(?<minus>[-(])|\\+)?\\s*\\$?\\s*(?:(?<second>[-(])|\\+)?"
                            + "(?<whole>[0-9,]*)(?:\\.(?<cents>[0-9]*))?"
                            + "(?:\\s|\\)|(?<last>-)|\\+|\\$)*");

    private MoneyText() {}

    /// In cents, rounded half away from zero. 22P02, and 22003 for what is too large.
    public static long parse(String text) {
        Matcher amount = AMOUNT.matcher(text);
        if (!amount.matches()) {
            throw TypeErrors.invalidSyntax(SqlType.MONEY, text);
        }
        String whole = amount.group("whole").replace(",", "");
        String cents = amount.group("cents") == null ? "" : amount.group("cents");
        boolean negative =
                amount.group("minus") != null
                        || amount.group("second") != null
                        || amount.group("last") != null;
        BigDecimal value = Decimals.parse("0" + whole + "." + cents + "0");
        try {
            return (negative ? value.negate() : value)
                    .movePointRight(2)
                    .setScale(0, RoundingMode.HALF_UP)
                    .longValueExact();
        } catch (ArithmeticException tooLarge) {
            throw new QuorateException(
                    ErrorCode.NUMERIC_VALUE_OUT_OF_RANGE,
                    "value \"" + text + "\" is out of range for type money");
        }
    }

    public static String format(long cents) {
        String digits = Long.toUnsignedString(Math.abs(cents));
        StringBuilder text = new StringBuilder(digits);
        while (text.length() < 3) {
            text.insert(0, '0');
        }
        int point = text.length() - 2;
        text.insert(point, '.');
        for (int i = point - 3; i > 0; i -= 3) {
            text.insert(i, ',');
        }
        return text.insert(0, cents < 0 ? "-$" : "$").toString();
    }
}
