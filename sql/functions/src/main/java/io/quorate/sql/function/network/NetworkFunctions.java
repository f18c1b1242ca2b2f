package io.quorate.sql.function.network;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.function.registry.Args;
import io.quorate.sql.function.registry.Comparisons;
import io.quorate.sql.function.registry.FunctionErrors;
import io.quorate.sql.function.registry.Registry;
import io.quorate.sql.type.NetworkTypes;
import io.quorate.sql.type.network.Inet;
import io.quorate.sql.type.network.InetText;
import java.math.BigInteger;
import java.util.function.Function;
import java.util.function.LongBinaryOperator;
import org.jspecify.annotations.Nullable;

/// Operators and functions of `inet` and `cidr`.
public final class NetworkFunctions {
    private NetworkFunctions() {}

    public static void register(Registry registry) {
        Comparisons.all(registry, "network_%s", NetworkTypes.INET);
        Comparisons.extremes(registry, "network_", NetworkTypes.INET);
        registry.function(
                "network_cmp", (c, a) -> (long) Integer.signum(at(a, 0).compareTo(at(a, 1))));
        containment(registry);
        parts(registry);
        arithmetic(registry);
    }

    private static Inet at(@Nullable Object[] arguments, int index) {
        return (Inet) Args.present(arguments, index);
    }

    private static void containment(Registry registry) {
        registry.function("network_sub", (c, a) -> isWithin(at(a, 0), at(a, 1), 1));
        registry.function("network_subeq", (c, a) -> isWithin(at(a, 0), at(a, 1), 0));
        registry.function("network_sup", (c, a) -> isWithin(at(a, 1), at(a, 0), 1));
        registry.function("network_supeq", (c, a) -> isWithin(at(a, 1), at(a, 0), 0));
        registry.function(
                "network_overlap",
                (c, a) -> isWithin(at(a, 0), at(a, 1), 0) || isWithin(at(a, 1), at(a, 0), 0));
        registry.function("inet_same_family", (c, a) -> at(a, 0).isV6() == at(a, 1).isV6());
    }

    /// @param longerBits by how much the prefix of the inner one must be longer, at the least
    private static boolean isWithin(Inet inner, Inet outer, int longerBits) {
        return inner.isV6() == outer.isV6()
                && inner.prefixBits() >= outer.prefixBits() + longerBits
                && inner.sharesPrefix(outer, outer.prefixBits());
    }

    private static void parts(Registry registry) {
        of(registry, "network_show", InetText::formatWithPrefix);
        of(registry, "network_host", InetText::formatAddress);
        of(
                registry,
                "inet_abbrev",
                value ->
                        value.prefixBits() < value.bits()
                                ? InetText.formatWithPrefix(value)
                                : InetText.formatAddress(value));
        of(registry, "cidr_abbrev", InetText::abbreviate);
        of(registry, "network_family", value -> value.isV6() ? 6L : 4L);
        of(registry, "network_masklen", value -> (long) value.prefixBits());
        of(registry, "network_broadcast", Inet::broadcast);
        of(registry, "network_netmask", Inet::netmask);
        of(registry, "network_hostmask", Inet::hostmask);
        of(registry, "network_network", Inet::network);
        of(registry, "inet_to_cidr", Inet::network);
        registry.function("inet_set_masklen", (c, a) -> withPrefix(at(a, 0), Args.longAt(a, 1)));
        registry.function(
                "cidr_set_masklen", (c, a) -> withPrefix(at(a, 0), Args.longAt(a, 1)).network());
        registry.function(
                "inet_merge",
                (c, a) -> {
                    if (at(a, 0).isV6() != at(a, 1).isV6()) {
                        throw FunctionErrors.invalidParameter(
                                "cannot merge addresses from different families");
                    }
                    return at(a, 0).merged(at(a, 1));
                });
    }

    private static void of(
            Registry registry, String name, Function<Inet, @Nullable Object> function) {
        registry.function(name, (c, a) -> function.apply(at(a, 0)));
    }

    /// -1 stands for the whole address.
    private static Inet withPrefix(Inet value, long prefixBits) {
        if (prefixBits < -1 || prefixBits > value.bits()) {
            throw FunctionErrors.invalidParameter("invalid mask length: " + prefixBits);
        }
        return value.withPrefix(prefixBits < 0 ? value.bits() : (int) prefixBits);
    }

    private static void arithmetic(Registry registry) {
        of(registry, "inetnot", Inet::not);
        registry.function("inetand", (c, a) -> combined(a, "AND", (x, y) -> x & y));
        registry.function("inetor", (c, a) -> combined(a, "OR", (x, y) -> x | y));
        registry.function(
                "inetpl", (c, a) -> moved(at(a, 0), BigInteger.valueOf(Args.longAt(a, 1))));
        registry.function(
                "int8pl_inet(int8,inet)",
                (c, a) -> moved(at(a, 1), BigInteger.valueOf(Args.longAt(a, 0))));
        registry.function(
                "inetmi_int8",
                (c, a) -> moved(at(a, 0), BigInteger.valueOf(Args.longAt(a, 1)).negate()));
        registry.function(
                "inetmi",
                (c, a) -> {
                    requireSameFamily(a, "subtract");
                    BigInteger difference = at(a, 0).toInteger().subtract(at(a, 1).toInteger());
                    if (difference.bitLength() > 63) {
                        throw outOfRange();
                    }
                    return difference.longValue();
                });
    }

    private static Inet combined(@Nullable Object[] a, String name, LongBinaryOperator operator) {
        requireSameFamily(a, name);
        Inet left = at(a, 0);
        Inet right = at(a, 1);
        return new Inet(
                left.isV6(),
                Math.max(left.prefixBits(), right.prefixBits()),
                operator.applyAsLong(left.high(), right.high()),
                operator.applyAsLong(left.low(), right.low()));
    }

    private static void requireSameFamily(@Nullable Object[] a, String name) {
        if (at(a, 0).isV6() != at(a, 1).isV6()) {
            throw FunctionErrors.invalidParameter(
                    "cannot " + name + " inet values of different sizes");
        }
    }

    private static Inet moved(Inet value, BigInteger by) {
        BigInteger sum = value.toInteger().add(by);
        if (sum.signum() < 0 || sum.bitLength() > value.bits()) {
            throw outOfRange();
        }
        return value.withAddress(sum);
    }

    private static QuorateException outOfRange() {
        return new QuorateException(ErrorCode.NUMERIC_VALUE_OUT_OF_RANGE, "result is out of range");
    }
}
