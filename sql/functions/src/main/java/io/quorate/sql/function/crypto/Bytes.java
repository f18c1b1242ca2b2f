package io.quorate.sql.function.crypto;

import io.quorate.common.env.RandomSource;
import io.quorate.sql.function.registry.Args;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Operations on byte arrays that the algorithms share.
final class Bytes {
    private Bytes() {}

    /// Returns a `text` argument in UTF-8, or a `bytea` argument. The caller must not change the array.
    static byte[] at(@Nullable Object[] arguments, int index) {
        return arguments[index] instanceof String text
                ? text.getBytes(StandardCharsets.UTF_8)
                : Args.bytesAt(arguments, index).asReadOnlyArray();
    }

    static byte[] random(RandomSource source, int count) {
        byte[] bytes = new byte[count];
        source.nextSecret(bytes);
        return bytes;
    }

    /// Repeats the pattern until the result has this many bytes.
    static byte[] repeat(byte[] pattern, int length) {
        byte[] result = new byte[length];
        for (int offset = 0; offset < length; offset += pattern.length) {
            System.arraycopy(pattern, 0, result, offset, Math.min(pattern.length, length - offset));
        }
        return result;
    }

    static byte[] concat(byte[]... parts) {
        ByteBuffer result =
                ByteBuffer.allocate(Stream.of(parts).mapToInt(part -> part.length).sum());
        for (byte[] part : parts) {
            result.put(part);
        }
        return result.array();
    }

    /// Returns OpenPGP's checksum of key material: the sum of its bytes, in two bytes.
    static byte[] checksum(byte[] data) {
        int sum = 0;
        for (byte each : data) {
            sum += Byte.toUnsignedInt(each);
        }
        return new byte[] {(byte) (sum >> 8), (byte) sum};
    }
}
