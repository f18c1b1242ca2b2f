package io.quorate.sql.type.network;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Addresses as text: `192.168.1.5/24`, `10.1/16`, `2001:db8::1`, `::ffff:1.2.3.4`.
public final class InetText {
    private static final int GROUPS = 8;

    private InetText() {}

    /// Null where the text is no address.
    ///
    /// @param isCidr whether a prefix that is not written follows from the address
    static @Nullable Inet parse(String text, boolean isCidr) {
        int slash = text.indexOf('/');
        String address = slash < 0 ? text : text.substring(0, slash);
        boolean isV6 = text.indexOf(':') >= 0;
        int prefixBits = slash < 0 ? -1 : prefixOf(text.substring(slash + 1), isV6);
        if (slash >= 0 && prefixBits < 0) {
            return null;
        }
        return isV6 ? parseV6(address, prefixBits) : parseV4(address, prefixBits, isCidr);
    }

    /// -1 for what is no length of a prefix.
    private static int prefixOf(String digits, boolean isV6) {
        boolean padded = isV6 && digits.length() > 1 && digits.startsWith("0");
        int bits = padded ? -1 : number(digits, 10, 9);
        return bits <= (isV6 ? 128 : 32) ? bits : -1;
    }

    /// Octets may be missing at the end where the prefix does not reach them.
    private static @Nullable Inet parseV4(String address, int writtenBits, boolean isCidr) {
        String[] parts = address.split("\\.", -1);
        byte[] bytes = new byte[4];
        if (parts.length > bytes.length) {
            return null;
        }
        for (int i = 0; i < parts.length; i++) {
            int octet = number(parts[i], 10, Integer.MAX_VALUE);
            if (octet < 0 || octet > 255) {
                return null;
            }
            bytes[i] = (byte) octet;
        }
        int prefixBits = writtenBits;
        if (prefixBits < 0 && isCidr) {
            prefixBits = classOf(bytes[0] & 0xff, parts.length);
        } else if (prefixBits < 0) {
            prefixBits = parts.length == bytes.length ? 32 : -1;
        } else if (!isCidr && prefixBits / 8 > parts.length) {
            prefixBits = -1;
        }
        return prefixBits < 0 ? null : Inet.of(false, prefixBits, bytes);
    }

    /// The prefix of the address's class, or as long as the octets that are written.
    private static int classOf(int first, int octets) {
        int ofClass =
                first >= 240 ? 32 : first >= 224 ? 8 : first >= 192 ? 24 : first >= 128 ? 16 : 8;
        int bits = Math.max(ofClass, 8 * octets);
        return bits == 8 && first == 224 ? 4 : bits;
    }

    /// Eight groups of which a run may be left out, the last two of which may be written as IPv4.
    private static @Nullable Inet parseV6(String address, int prefixBits) {
        int gap = address.indexOf("::");
        byte[] head = groups(gap < 0 ? address : address.substring(0, gap), gap < 0);
        byte[] tail = gap < 0 ? new byte[0] : groups(address.substring(gap + 2), true);
        if (head == null || tail == null) {
            return null;
        }
        int length = head.length + tail.length;
        if (gap < 0 ? length != 16 : length >= 16) {
            return null;
        }
        byte[] bytes = Arrays.copyOf(head, 16);
        System.arraycopy(tail, 0, bytes, 16 - tail.length, tail.length);
        return Inet.of(true, prefixBits < 0 ? 128 : prefixBits, bytes);
    }

    private static byte @Nullable [] groups(String text, boolean mayEndInV4) {
        if (text.isEmpty()) {
            return new byte[0];
        }
        String[] parts = text.split(":", -1);
        byte[] bytes = new byte[2 * parts.length + 2];
        int length = 0;
        for (int i = 0; i < parts.length; i++) {
            if (mayEndInV4 && i == parts.length - 1 && parts[i].indexOf('.') >= 0) {
                // Here too, octets may be missing at the end.
                Inet last = parseV4(parts[i], 0, false);
                if (last == null) {
                    return null;
                }
                for (int j = 0; j < 4; j++) {
                    bytes[length++] = (byte) last.byteAt(j);
                }
            } else {
                int group = number(parts[i], 16, 4);
                if (group < 0) {
                    return null;
                }
                bytes[length++] = (byte) (group >> 8);
                bytes[length++] = (byte) group;
            }
        }
        return Arrays.copyOf(bytes, length);
    }

    /// -1 for anything but some digits of ASCII; what is too large stays so.
    private static int number(String text, int radix, int digitsMax) {
        if (text.isEmpty() || text.length() > digitsMax) {
            return -1;
        }
        int value = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            int digit = c < 128 ? Character.digit(c, radix) : -1;
            if (digit < 0) {
                return -1;
            }
            value = Math.min(value * radix + digit, 0xffff);
        }
        return value;
    }

    public static String formatWithPrefix(Inet value) {
        return formatAddress(value) + "/" + value.prefixBits();
    }

    /// Without the prefix.
    public static String formatAddress(Inet value) {
        return value.isV6() ? formatV6(value, GROUPS, 2) : formatV4(value, 0, 4);
    }

    /// As short as a network can be written: what the prefix does not reach is left out.
    public static String abbreviate(Inet network) {
        int bits = network.prefixBits();
        String address;
        if (!network.isV6()) {
            address = bits == 0 ? "0" : formatV4(network, 0, (bits + 7) / 8);
        } else {
            address = bits == 0 ? "::" : formatV6(network, Math.max(2, (bits + 15) / 16), 1);
        }
        return address + "/" + bits;
    }

    private static String formatV4(Inet value, int from, int to) {
        StringBuilder out = new StringBuilder();
        for (int i = from; i < to; i++) {
            out.append(i > from ? "." : "").append(value.byteAt(i));
        }
        return out.toString();
    }

    /// The first of the longest runs of zeros becomes `::`, if it is long enough.
    private static String formatV6(Inet value, int groups, int runMin) {
        int start = 0;
        int length = 0;
        for (int i = 0, run = 0; i < groups; i++) {
            run = group(value, i) == 0 ? run + 1 : 0;
            if (run > length) {
                length = run;
                start = i + 1 - run;
            }
        }
        length = length < runMin ? 0 : length;
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < groups; i++) {
            if (length > 0 && i >= start && i < start + length) {
                out.append(i == start ? ":" : "").append(i == groups - 1 ? ":" : "");
                continue;
            }
            out.append(i > 0 ? ":" : "");
            if (i == 6 && groups == GROUPS && start == 0 && holdsV4(value, length)) {
                return out.append(formatV4(value, 12, 16)).toString();
            }
            out.append(Integer.toHexString(group(value, i)));
        }
        return out.toString();
    }

    /// Whether an address that begins with that many groups of zeros is one of IPv4 in disguise.
    private static boolean holdsV4(Inet value, int zeros) {
        return zeros == 6 || zeros == 5 && group(value, 5) == 0xffff;
    }

    private static int group(Inet value, int index) {
        return value.byteAt(2 * index) << 8 | value.byteAt(2 * index + 1);
    }
}
