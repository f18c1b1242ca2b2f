package io.quorate.sql.type.numeric;

import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeErrors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Whole numbers of 64 bits without a sign as text: `xid8` in digits, `pg_lsn` as two halves in
/// hexadecimal digits, `16/B374D848`.
public final class UnsignedText {
    private static final Pattern LSN = Pattern.compile("([0-9A-Fa-f]{1,8})/([0-9A-Fa-f]{1,8})");
    private static final Pattern NUMBER =
            Pattern.compile("\\s*([+-]?)(?:0[xX]([0-9A-Fa-f]+)|0([0-7]*)|([1-9][0-9]*))");

    private UnsignedText() {}

    public static long parseLsn(String text) {
        Matcher halves = LSN.matcher(text);
        if (!halves.matches()) {
            throw TypeErrors.invalidSyntax(SqlType.PG_LSN, text);
        }
        return Long.parseLong(halves.group(1), 16) << 32 | Long.parseLong(halves.group(2), 16);
    }

    public static String formatLsn(long value) {
        return String.format("%X/%X", value >>> 32, value & 0xffff_ffffL);
    }

    /// As C reads numbers: `0x10` and `010` are not decimal, what follows the digits is not looked at, and
    /// too large a number is the largest. Where there is no number at all PostgreSQL 15 reads 0.
    public static long parse(String text) {
        Matcher number = NUMBER.matcher(text);
        if (!number.lookingAt()) {
            return 0;
        }
        int radix = number.group(2) != null ? 16 : number.group(3) != null ? 8 : 10;
        String digits =
                radix == 16
                        ? number.group(2)
                        : radix == 8 ? "0" + number.group(3) : number.group(4);
        try {
            long value = Long.parseUnsignedLong(digits, radix);
            return number.group(1).equals("-") ? -value : value;
        } catch (NumberFormatException tooLarge) {
            return -1;
        }
    }
}
