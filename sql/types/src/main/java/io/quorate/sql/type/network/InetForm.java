package io.quorate.sql.type.network;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.NetworkTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeErrors;
import io.quorate.sql.type.ValueForm;

/// The forms of `inet` and `cidr`.
public final class InetForm extends ValueForm<Inet> {
    private static final String STRAY_BITS = "Value has bits set to right of mask.";
    private static final int FAMILY_V4 = 2;
    private static final int FAMILY_V6 = 3;

    private final SqlType type;
    private final boolean isCidr;

    public InetForm(SqlType type) {
        this.type = type;
        this.isCidr = type.sameTypeAs(NetworkTypes.CIDR);
    }

    @Override
    public Inet parse(String text) {
        Inet value = InetText.parse(text, isCidr);
        if (value == null) {
            throw TypeErrors.invalidSyntax(type, text);
        }
        if (isCidr && !value.network().equals(value)) {
            throw new QuorateException(
                            ErrorCode.INVALID_TEXT_REPRESENTATION,
                            "invalid cidr value: \"" + text + "\"")
                    .withDetail(STRAY_BITS);
        }
        return value;
    }

    @Override
    public String format(Inet value) {
        return isCidr || value.prefixBits() < value.bits()
                ? InetText.formatWithPrefix(value)
                : InetText.formatAddress(value);
    }

    /// As PostgreSQL has it: the family, the prefix, whether it is a cidr, the number of bytes, the bytes.
    @Override
    public void write(Inet value, ByteWriter out) {
        out.putByte(value.isV6() ? FAMILY_V6 : FAMILY_V4);
        out.putByte(value.prefixBits());
        out.putBoolean(isCidr);
        out.putByte(value.bits() / 8);
        putAddress(value, out);
    }

    @Override
    public Inet read(ByteReader in) {
        int family = in.getByte();
        if (family != FAMILY_V4 && family != FAMILY_V6) {
            throw invalid("invalid address family in external \"%s\" value");
        }
        boolean isV6 = family == FAMILY_V6;
        int prefixBits = in.getByte();
        if (prefixBits > (isV6 ? 128 : 32)) {
            throw invalid("invalid bits in external \"%s\" value");
        }
        in.getByte();
        if (in.getByte() != (isV6 ? 16 : 4)) {
            throw invalid("invalid length in external \"%s\" value");
        }
        Inet value = Inet.of(isV6, prefixBits, in.getRaw(isV6 ? 16 : 4).toByteArray());
        if (isCidr && !value.network().equals(value)) {
            throw invalid("invalid external \"%s\" value").withDetail(STRAY_BITS);
        }
        return value;
    }

    /// The family, the network, the prefix, and, as a host may stand in a network, the address.
    @Override
    public void writeKey(Inet value, ByteWriter out) {
        out.putByte(value.isV6() ? FAMILY_V6 : FAMILY_V4);
        putAddress(value.network(), out);
        out.putByte(value.prefixBits());
        putAddress(value, out);
    }

    @Override
    public Inet readKey(ByteReader in) {
        boolean isV6 = in.getByte() == FAMILY_V6;
        int bytes = isV6 ? 16 : 4;
        in.getRaw(bytes);
        int prefixBits = in.getByte();
        return Inet.of(isV6, prefixBits, in.getRaw(bytes).toByteArray());
    }

    @Override
    public int compare(Inet left, Inet right) {
        return left.compareTo(right);
    }

    private static void putAddress(Inet value, ByteWriter out) {
        for (int i = 0; i < value.bits() / 8; i++) {
            out.putByte(value.byteAt(i));
        }
    }

    private QuorateException invalid(String message) {
        return TypeErrors.invalidBinary(message.replace("%s", type.name()));
    }
}
