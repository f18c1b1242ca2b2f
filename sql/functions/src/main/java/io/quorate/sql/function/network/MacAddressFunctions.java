package io.quorate.sql.function.network;

import static io.quorate.sql.function.registry.Args.longAt;

import io.quorate.sql.function.registry.Comparisons;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.NetworkTypes;
import io.quorate.sql.type.SqlType;

/// Operators and functions of `macaddr` and `macaddr8`.
public final class MacAddressFunctions {
    private static final long ALL_OF_SIX = 0xffff_ffff_ffffL;

    /// Says that an address is administered locally.
    private static final long SEVENTH_BIT = 0x02L << 56;

    private MacAddressFunctions() {}

    public static void register(Registry registry) {
        ofBoth(registry, NetworkTypes.MACADDR, ALL_OF_SIX, 24);
        ofBoth(registry, NetworkTypes.MACADDR8, -1, 40);
        registry.function("macaddr8_set7bit", (c, a) -> longAt(a, 0) | SEVENTH_BIT);
        registry.function("macaddrtomacaddr8", (c, a) -> NetworkTypes.widened(longAt(a, 0)));
        registry.function("macaddr8tomacaddr", (c, a) -> NetworkTypes.narrowed(longAt(a, 0)));
    }

    /// @param all the bits that the type has
    /// @param deviceBits those behind the manufacturer's
    private static void ofBoth(Registry registry, SqlType type, long all, int deviceBits) {
        String name = type.name();
        Comparisons.all(registry, name + "_%s", type);
        registry.function(
                name + "_cmp",
                (c, a) -> (long) Long.signum(Long.compareUnsigned(longAt(a, 0), longAt(a, 1))));
        registry.function(name + "_not", (c, a) -> ~longAt(a, 0) & all);
        registry.function(name + "_and", (c, a) -> longAt(a, 0) & longAt(a, 1));
        registry.function(name + "_or", (c, a) -> longAt(a, 0) | longAt(a, 1));
        registry.function(name + "_trunc", (c, a) -> longAt(a, 0) >>> deviceBits << deviceBits);
    }
}
