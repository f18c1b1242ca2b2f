package io.quorate.sql.type.network;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.NetworkTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeErrors;
import io.quorate.sql.type.ValueForm;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The forms of `macaddr` and `macaddr8`: numbers of six and of eight bytes, unsigned.
public final class MacAddressForm extends ValueForm<Long> {
    private static final String OCTET = "\\s*([0-9a-f]++)";
    private static final String PAIR = "\\s*([0-9a-f]{1,2}+)";

    /// How an address of six bytes may be written; blanks may stand before each.
    private static final Pattern SIX =
            Pattern.compile(
                    String.join(
                            "|",
                            parted(OCTET, ":", 1),
                            parted(OCTET, "-", 1),
                            parted(PAIR, ":", 3),
                            parted(PAIR, "-", 3),
                            parted(PAIR, "\\.", 2),
                            parted(PAIR, "-", 2),
                            parted(PAIR, "", 6)),
                    Pattern.CASE_INSENSITIVE);

    private final SqlType type;
    private final int bytes;

    public MacAddressForm(SqlType type) {
        this.type = type;
        this.bytes = type.lengthBytes();
    }

    private static String parted(String octet, String separator, int between) {
        StringBuilder pattern = new StringBuilder();
        for (int i = 0; i < 6; i++) {
            pattern.append(i > 0 && i % between == 0 ? separator : "").append(octet);
        }
        return pattern.append("\\s*").toString();
    }

    @Override
    public Long parse(String text) {
        return bytes == 6 ? parseSix(text) : parseEight(text);
    }

    private long parseSix(String text) {
        Matcher matcher = SIX.matcher(text);
        if (!matcher.matches()) {
            throw TypeErrors.invalidSyntax(type, text);
        }
        long value = 0;
        for (int i = 1; i <= matcher.groupCount(); i++) {
            String octet = matcher.group(i);
            if (octet != null) {
                String digits = octet.replaceFirst("^0+(?=.)", "");
                if (digits.length() > 2) {
                    throw new QuorateException(
                            ErrorCode.NUMERIC_VALUE_OUT_OF_RANGE,
                            "invalid octet value in \"macaddr\" value: \"" + text + "\"");
                }
                value = value << 8 | Integer.parseInt(digits, 16);
            }
        }
        return value;
    }

    /// Pairs of digits with the same separator between them, or none; six are widened. A single character
    /// behind them all is read over, as PostgreSQL does.
    private long parseEight(String text) {
        String body = text.strip();
        long value = 0;
        int count = 0;
        char separator = 0;
        int at = 0;
        while (at + 1 < body.length()) {
            int high = Character.digit(body.charAt(at), 16);
            int low = Character.digit(body.charAt(at + 1), 16);
            if (high < 0 || low < 0 || ++count > 8) {
                throw TypeErrors.invalidSyntax(type, text);
            }
            value = value << 8 | high << 4 | low;
            at += 2;
            char next = at < body.length() ? body.charAt(at) : 0;
            if (next == ':' || next == '-' || next == '.') {
                if (separator != 0 && separator != next) {
                    throw TypeErrors.invalidSyntax(type, text);
                }
                separator = next;
                at++;
            }
        }
        if (count != 6 && count != 8) {
            throw TypeErrors.invalidSyntax(type, text);
        }
        return count == 6 ? NetworkTypes.widened(value) : value;
    }

    @Override
    public String format(Long value) {
        StringBuilder out = new StringBuilder();
        for (int shift = 8 * bytes - 8; shift >= 0; shift -= 8) {
            int octet = (int) (value >>> shift) & 0xff;
            out.append(Character.forDigit(octet >> 4, 16))
                    .append(Character.forDigit(octet & 15, 16));
            out.append(shift > 0 ? ":" : "");
        }
        return out.toString();
    }

    @Override
    public void write(Long value, ByteWriter out) {
        for (int shift = 8 * bytes - 8; shift >= 0; shift -= 8) {
            out.putByte((int) (value >>> shift) & 0xff);
        }
    }

    /// Of macaddr8 six bytes are taken too.
    @Override
    public Long read(ByteReader in) {
        boolean isShort = bytes == 8 && in.remaining() == 6;
        long value = 0;
        for (int i = 0; i < (isShort ? 6 : bytes); i++) {
            value = value << 8 | in.getByte();
        }
        return isShort ? NetworkTypes.widened(value) : value;
    }

    @Override
    public void writeKey(Long value, ByteWriter out) {
        write(value, out);
    }

    @Override
    public Long readKey(ByteReader in) {
        long value = 0;
        for (int i = 0; i < bytes; i++) {
            value = value << 8 | in.getByte();
        }
        return value;
    }

    @Override
    public int compare(Long left, Long right) {
        return Long.compareUnsigned(left, right);
    }
}
