package io.quorate.sql.internal.login;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The IPv4 or IPv6 addresses that equal one address in the bits of a mask. Parsing never resolves
/// a name, and throws [IllegalArgumentException] with the reason.
public record AddressRange(InetAddress address, InetAddress mask) {
    /// Other forms of IPv4 addresses, such as `010.1`, have no agreed meaning.
    private static final Pattern LITERAL =
            Pattern.compile(
                    "(0|[1-9]\\d{0,2})(\\.(0|[1-9]\\d{0,2})){3}|[\\p{XDigit}.]*:[\\p{XDigit}:.]*");

    private static final Pattern ZERO_GROUPS = Pattern.compile("(^|:)0(:0)+(:|$)");

    public AddressRange {
        if (address.getAddress().length != mask.getAddress().length) {
            throw new IllegalArgumentException("IP address and mask do not match");
        }
    }

    /// Parses `address/bits`, or an address alone, which stands for itself.
    public static AddressRange parse(String text) {
        int slash = text.indexOf('/');
        InetAddress address = literal(slash < 0 ? text : text.substring(0, slash));
        byte[] mask = new byte[address.getAddress().length];
        int bitsMax = Byte.SIZE * mask.length;
        String bits = slash < 0 ? Integer.toString(bitsMax) : text.substring(slash + 1);
        if (!bits.matches("\\d{1,3}") || Integer.parseInt(bits) > bitsMax) {
            throw new IllegalArgumentException("invalid CIDR mask in address \"" + text + "\"");
        }
        int length = Integer.parseInt(bits);
        for (int i = 0; i < mask.length; i++) {
            mask[i] = (byte) (0xff00 >> Math.clamp(length - (long) Byte.SIZE * i, 0, Byte.SIZE));
        }
        try {
            return new AddressRange(address, InetAddress.getByAddress(mask));
        } catch (UnknownHostException impossible) {
            throw new IllegalStateException("a mask is as long as its address", impossible);
        }
    }

    /// Parses an IP address.
    public static InetAddress literal(String text) {
        InetAddress address = literalOrNull(text);
        if (address == null) {
            throw new IllegalArgumentException("\"" + text + "\" is not an IP address");
        }
        if (address instanceof Inet4Address && text.contains(":")) {
            throw new IllegalArgumentException("write \"" + text + "\" as an IPv4 address");
        }
        return address;
    }

    private static @Nullable InetAddress literalOrNull(String text) {
        try {
            return LITERAL.matcher(text).matches() ? InetAddress.ofLiteral(text) : null;
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    public boolean contains(InetAddress candidate) {
        byte[] wanted = address.getAddress();
        byte[] given = candidate.getAddress();
        byte[] significant = mask.getAddress();
        if (given.length != wanted.length) {
            return false;
        }
        for (int i = 0; i < given.length; i++) {
            if (((given[i] ^ wanted[i]) & significant[i]) != 0) {
                return false;
            }
        }
        return true;
    }

    /// Returns the short form of an address, with `::` for the longest run of zero groups.
    public static String text(InetAddress address) {
        String full = address.getHostAddress();
        return ZERO_GROUPS
                .matcher(full)
                .results()
                .reduce((first, next) -> zeros(next.group()) > zeros(first.group()) ? next : first)
                .map(run -> full.substring(0, run.start()) + "::" + full.substring(run.end()))
                .orElse(full);
    }

    private static long zeros(String run) {
        return run.chars().filter(each -> each == '0').count();
    }
}
