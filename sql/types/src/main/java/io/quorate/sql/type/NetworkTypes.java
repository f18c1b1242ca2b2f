package io.quorate.sql.type;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.util.List;

/// The types of addresses in networks.
public final class NetworkTypes {
    public static final SqlType INET = type(869, "inet", 1041, TypeCategory.NETWORK, true, -1);
    public static final SqlType CIDR = type(650, "cidr", 651, TypeCategory.NETWORK, false, -1);

    public static final SqlType MACADDR = type(829, "macaddr", 1040, TypeCategory.USER, false, 6);
    public static final SqlType MACADDR8 = type(774, "macaddr8", 775, TypeCategory.USER, false, 8);

    private static final long LOW_HALF = 0xff_ffffL;
    private static final long INSERTED = 0xfffeL;

    private NetworkTypes() {}

    /// An address of six bytes with `ff:fe` in its middle.
    public static long widened(long macaddr) {
        return macaddr >>> 24 << 40 | INSERTED << 24 | macaddr & LOW_HALF;
    }

    /// The other way; 22003 where the middle is another.
    public static long narrowed(long macaddr8) {
        if ((macaddr8 >>> 24 & 0xffff) != INSERTED) {
            throw new QuorateException(
                            ErrorCode.NUMERIC_VALUE_OUT_OF_RANGE,
                            "macaddr8 data out of range to convert to macaddr")
                    .withHint(
                            "Only addresses that have FF and FE as values in the 4th and 5th bytes"
                                    + " from the left, for example xx:xx:xx:ff:fe:xx:xx:xx, are"
                                    + " eligible to be converted from macaddr8 to macaddr.");
        }
        return macaddr8 >>> 40 << 24 | macaddr8 & LOW_HALF;
    }

    static List<SqlType> all() {
        return List.of(INET, CIDR, MACADDR, MACADDR8);
    }

    private static SqlType type(
            int oid,
            String name,
            int arrayOid,
            TypeCategory category,
            boolean preferred,
            int lengthBytes) {
        return new SqlType(
                oid,
                name,
                TypeKind.CUSTOM,
                category,
                preferred,
                lengthBytes,
                arrayOid,
                null,
                Typmods.NONE);
    }
}
