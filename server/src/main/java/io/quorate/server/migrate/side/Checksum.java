package io.quorate.server.migrate.side;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;

/// A checksum of lines that does not depend on their order: the sum of 128 bits of each line's SHA-256. Unlike with XOR,
/// two equal lines do not cancel out.
public final class Checksum {
    private final MessageDigest line = newDigest();
    private long rows;
    private long high;
    private long low;

    public record Total(long rows, String hash) {}

    /// The hash of some texts, in any order.
    public static String of(Collection<String> texts) {
        Checksum checksum = new Checksum();
        texts.forEach(each ->
                checksum.add((each.replace('\n', ' ') + "\n").getBytes(StandardCharsets.UTF_8)));
        return checksum.total().hash();
    }

    public static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException absent) {
            throw new IllegalStateException(absent);
        }
    }

    /// Takes the next bytes, which may begin and end anywhere in a line.
    public void add(byte[] bytes) {
        int start = 0;
        for (int i = 0; i < bytes.length; i++) {
            if (bytes[i] == '\n') {
                line.update(bytes, start, i - start);
                ByteBuffer hash = ByteBuffer.wrap(line.digest());
                high += hash.getLong();
                low += hash.getLong();
                rows++;
                start = i + 1;
            }
        }
        line.update(bytes, start, bytes.length - start);
    }

    public Total total() {
        return new Total(rows, "%016x%016x".formatted(high, low));
    }
}
