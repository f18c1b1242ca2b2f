package io.quorate.sql.type.network;

import io.quorate.sql.type.NetworkTypes;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypedValue;
import java.math.BigInteger;

/// An address of IPv4 or IPv6 with the length of its network's prefix: a value of `inet` and, with no bits
/// behind the prefix, of `cidr`.
///
/// @param isV6 whether the address has 128 bits, not 32
/// @param prefixBits from 0 to the number of bits
/// @param high the first 64 bits; an address of IPv4 is the upper half of them, the rest is 0
/// @param low the other 64 bits
public record Inet(boolean isV6, int prefixBits, long high, long low)
        implements TypedValue, Comparable<Inet> {
    @Override
    public SqlType type() {
        return NetworkTypes.INET;
    }

    /// 32 or 128.
    public int bits() {
        return isV6 ? 128 : 32;
    }

    /// A number of bytes from the left.
    int byteAt(int index) {
        long half = index < 8 ? high : low;
        return (int) (half >>> 56 - 8 * (index % 8)) & 0xff;
    }

    static Inet of(boolean isV6, int prefixBits, byte[] bytes) {
        long[] halves = new long[2];
        for (int i = 0; i < bytes.length; i++) {
            halves[i / 8] |= (bytes[i] & 0xffL) << 56 - 8 * (i % 8);
        }
        return new Inet(isV6, prefixBits, halves[0], halves[1]);
    }

    public Inet withPrefix(int newPrefixBits) {
        return new Inet(isV6, newPrefixBits, high, low);
    }

    /// The address with all bits behind the prefix 0.
    public Inet network() {
        return new Inet(isV6, prefixBits, high & maskHigh(), low & maskLow());
    }

    /// The address with all bits behind the prefix 1.
    public Inet broadcast() {
        return new Inet(
                isV6, prefixBits, high | ~maskHigh() & allHigh(), low | ~maskLow() & allLow());
    }

    /// The prefix itself: its bits 1, all others 0.
    public Inet netmask() {
        return new Inet(isV6, bits(), maskHigh(), maskLow());
    }

    /// The bits behind the prefix 1, all others 0.
    public Inet hostmask() {
        return netmask().not();
    }

    public Inet not() {
        return new Inet(isV6, prefixBits, ~high & allHigh(), ~low & allLow());
    }

    /// The address as a number.
    public BigInteger toInteger() {
        byte[] bytes = new byte[bits() / 8];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) byteAt(i);
        }
        return new BigInteger(1, bytes);
    }

    /// Another address with the same prefix; not negative and of no more than [#bits].
    public Inet withAddress(BigInteger address) {
        BigInteger shifted = address.shiftLeft(128 - bits());
        return new Inet(isV6, prefixBits, shifted.shiftRight(64).longValue(), shifted.longValue());
    }

    /// Whether the first bits of both are the same; of one family.
    public boolean sharesPrefix(Inet other, int count) {
        return ((high ^ other.high) & highOf(count)) == 0
                && ((low ^ other.low) & lowOf(count)) == 0;
    }

    /// The longest prefix that both share, of one family.
    public Inet merged(Inet other) {
        int count = Math.min(prefixBits, other.prefixBits);
        long differentHigh = high ^ other.high;
        long differentLow = low ^ other.low;
        int common =
                differentHigh != 0
                        ? Long.numberOfLeadingZeros(differentHigh)
                        : 64 + Long.numberOfLeadingZeros(differentLow);
        return withPrefix(Math.min(count, common)).network();
    }

    /// IPv4 is before IPv6; then by networks, the larger first, then by addresses.
    @Override
    public int compareTo(Inet other) {
        if (isV6 != other.isV6) {
            return isV6 ? 1 : -1;
        }
        int order = compareAddresses(network(), other.network());
        if (order == 0) {
            order = Integer.compare(prefixBits, other.prefixBits);
        }
        return order != 0 ? order : compareAddresses(this, other);
    }

    private static int compareAddresses(Inet left, Inet right) {
        int order = Long.compareUnsigned(left.high, right.high);
        return order != 0 ? order : Long.compareUnsigned(left.low, right.low);
    }

    private long maskHigh() {
        return highOf(prefixBits);
    }

    private long maskLow() {
        return lowOf(prefixBits);
    }

    private long allHigh() {
        return highOf(bits());
    }

    private long allLow() {
        return lowOf(bits());
    }

    private static long highOf(int count) {
        return count == 0 ? 0 : -1L << 64 - Math.min(count, 64);
    }

    private static long lowOf(int count) {
        return count <= 64 ? 0 : -1L << 128 - count;
    }
}
