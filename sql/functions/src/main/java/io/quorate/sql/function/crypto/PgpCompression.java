package io.quorate.sql.function.crypto;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.sql.type.ValueSize;
import java.io.ByteArrayOutputStream;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import org.bouncycastle.bcpg.CompressionAlgorithmTags;

/// Compresses and decompresses the packets of a message, with ZIP or ZLIB.
final class PgpCompression {
    private PgpCompression() {}

    /// Returns the body of a compressed data packet.
    static byte[] compress(byte[] packets, int algorithm, int level) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        body.write(algorithm);
        byte[] buffer = new byte[Chunks.BYTES];
        try (Deflater deflater = new Deflater(level, isBareDeflate(algorithm))) {
            Chunks.forEach(
                    packets.length,
                    (offset, length) -> {
                        deflater.setInput(packets, offset, length);
                        while (!deflater.needsInput()) {
                            body.write(buffer, 0, deflater.deflate(buffer));
                        }
                    });
            deflater.finish();
            while (!deflater.finished()) {
                body.write(buffer, 0, deflater.deflate(buffer));
            }
        }
        return body.toByteArray();
    }

    /// Returns the packets in the body of a compressed data packet. Throws 54000 as soon as they exceed
    /// the size of a value.
    static ByteSlice decompress(PacketReader body) {
        int algorithm = body.octet();
        if (algorithm == CompressionAlgorithmTags.UNCOMPRESSED) {
            return body.rest();
        }
        ByteArrayOutputStream packets = new ByteArrayOutputStream();
        byte[] buffer = new byte[Chunks.BYTES];
        try (Inflater inflater = new Inflater(isBareDeflate(algorithm))) {
            inflater.setInput(body.rest().asByteBuffer());
            while (!inflater.finished()) {
                int length = inflater.inflate(buffer);
                if (length == 0 && !inflater.finished()) {
                    throw CryptoFailure.CORRUPT_DATA.error();
                }
                ValueSize.check((long) packets.size() + length);
                packets.write(buffer, 0, length);
            }
            if (inflater.getRemaining() > 0) {
                throw CryptoFailure.CORRUPT_DATA.error();
            }
        } catch (DataFormatException invalid) {
            throw CryptoFailure.CORRUPT_DATA.error();
        }
        return ByteSlice.wrap(packets.toByteArray());
    }

    private static boolean isBareDeflate(int algorithm) {
        return switch (algorithm) {
            case CompressionAlgorithmTags.ZIP -> true;
            case CompressionAlgorithmTags.ZLIB -> false;
            case CompressionAlgorithmTags.BZIP2 ->
                    throw CryptoFailure.UNSUPPORTED_COMPRESSION.error();
            default -> throw CryptoFailure.CORRUPT_DATA.error();
        };
    }
}
