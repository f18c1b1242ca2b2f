package io.quorate.sql.type.encoding;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.decimal.Decimals;
import io.quorate.sql.type.TypeErrors;
import io.quorate.sql.type.datetime.DateTimeText;
import io.quorate.sql.type.numeric.Numeric;
import java.math.BigDecimal;
import java.math.RoundingMode;

/// Numeric on the wire: count of digit groups, weight of the first, sign, display scale, and the
/// groups of four decimal digits.
final class NumericBinary {
    private static final int POSITIVE = 0x0000;
    private static final int NEGATIVE = 0x4000;
    private static final int NAN = 0xc000;
    private static final int POSITIVE_INFINITY = 0xd000;
    private static final int NEGATIVE_INFINITY = 0xf000;
    private static final int GROUP_DIGITS = 4;
    private static final int GROUP_MAX = 9999;

    private NumericBinary() {}

    static void encode(Numeric value, ByteWriter writer) {
        if (!value.isFinite()) {
            writer.putShort(0);
            writer.putShort(0);
            writer.putShort(
                    value.isNaN()
                            ? NAN
                            : value.signum() > 0 ? POSITIVE_INFINITY : NEGATIVE_INFINITY);
            // An infinity shows its kind in the scale too, as PostgreSQL's does.
            writer.putShort(value.isNaN() ? 0 : 0x20);
            return;
        }
        BigDecimal decimal = value.toBigDecimal();
        int[] digits = groups(decimal);
        int groupsAfterPoint = (decimal.scale() + GROUP_DIGITS - 1) / GROUP_DIGITS;
        int groups = digits.length;
        int weight = groups - groupsAfterPoint - 1;
        int last = groups;
        while (last > 0 && digits[last - 1] == 0) {
            last--;
        }
        int first = 0;
        while (first < last && digits[first] == 0) {
            first++;
        }
        writer.putShort(last - first);
        writer.putShort(first == last ? 0 : weight - first);
        writer.putShort(decimal.signum() < 0 ? NEGATIVE : POSITIVE);
        writer.putShort(decimal.scale());
        for (int i = first; i < last; i++) {
            writer.putShort(digits[i]);
        }
    }

    /// All digits, padded to whole groups on both sides of the point.
    private static int[] groups(BigDecimal decimal) {
        int padding = Math.floorMod(-decimal.scale(), GROUP_DIGITS);
        int length = decimal.precision() + padding;
        int[] groups = new int[Math.ceilDiv(length, GROUP_DIGITS)];
        if (length <= Decimals.LONG_DIGITS) {
            long rest = Math.abs(Decimals.unscaled(decimal)) * Math.powExact(10L, padding);
            for (int i = groups.length - 1; i >= 0; i--) {
                groups[i] = (int) (rest % (GROUP_MAX + 1));
                rest /= GROUP_MAX + 1;
            }
            return groups;
        }
        String digits = decimal.unscaledValue().abs() + "0".repeat(padding);
        for (int i = groups.length - 1, end = length; i >= 0; i--, end -= GROUP_DIGITS) {
            groups[i] = Integer.parseInt(digits, Math.max(0, end - GROUP_DIGITS), end, 10);
        }
        return groups;
    }

    static Numeric decode(ByteReader reader) {
        int count = reader.getShort();
        int weight = (short) reader.getShort();
        int sign = reader.getShort();
        int scale = reader.getShort();
        if (count * 2 > reader.remaining()) {
            throw TypeErrors.invalidBinary("insufficient data left in message");
        }
        StringBuilder digits = new StringBuilder("0");
        for (int i = 0; i < count; i++) {
            int group = reader.getShort();
            if (group > GROUP_MAX) {
                throw TypeErrors.invalidBinary("invalid digit in external \"numeric\" value");
            }
            DateTimeText.appendPadded(digits, group, GROUP_DIGITS);
        }
        return switch (sign) {
            case NAN -> Numeric.NAN;
            case POSITIVE_INFINITY -> Numeric.POSITIVE_INFINITY;
            case NEGATIVE_INFINITY -> Numeric.NEGATIVE_INFINITY;
            case POSITIVE, NEGATIVE -> {
                if (scale > Numeric.SCALE_MAX) {
                    throw TypeErrors.invalidBinary("invalid scale in external \"numeric\" value");
                }

                int groupScale = (count - 1 - weight) * GROUP_DIGITS;
                BigDecimal size =
                        new BigDecimal(digits.toString())
                                .scaleByPowerOfTen(-groupScale)
                                .setScale(scale, RoundingMode.DOWN);
                yield Numeric.of(sign == NEGATIVE ? size.negate() : size);
            }
            default -> throw TypeErrors.invalidBinary("invalid sign in external \"numeric\" value");
        };
    }
}
