package io.quorate.common.codec;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;
import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import com.github.luben.zstd.util.Native;
import io.quorate.common.bytes.ByteSlice;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compresses a block of bytes into one Zstandard frame. The frame has no checksum. A call runs native code, so a block
/// should be a few MiB at most. Thread-safe.
public final class BlockCompression {
    private static final Logger log = LoggerFactory.getLogger(BlockCompression.class);

    /// The fastest level that has entropy coding.
    private static final int LEVEL = 1;

    private BlockCompression() {}

    /// Unpacks the native library into a directory, loads it and deletes the file. If this fails or is not called, the first
    /// use does so in `java.io.tmpdir`, which may be mounted `noexec`.
    public static void loadLibrary(Path directory) {
        try {
            Native.load(directory.toFile());
        } catch (UnsatisfiedLinkError | ExceptionInInitializerError failure) {
            log.debug("zstd is unpacked elsewhere directory={}", directory, failure);
        }
    }

    public static ByteSlice compress(ByteSlice block) {
        byte[] frame = new byte[(int) Zstd.compressBound(block.length())];
        try (ZstdCompressCtx context = new ZstdCompressCtx().setLevel(LEVEL)) {
            int length =
                    block.readInPlace((source, from, count) ->
                            context.compressByteArray(frame, 0, frame.length, source, from, count));
            return ByteSlice.copyOf(frame, 0, length);
        }
    }

    /// Throws [CorruptBytes] unless the frame is well-formed and holds at most `bytesMax` bytes.
    public static ByteSlice decompress(ByteSlice frame, int bytesMax) {
        return frame.readInPlace(
                (source, from, count) -> decompress(source, from, count, bytesMax));
    }

    private static ByteSlice decompress(byte[] source, int from, int count, int bytesMax) {
        try (ZstdDecompressCtx context = new ZstdDecompressCtx()) {
            long length = count == 0 ? -1 : Zstd.getFrameContentSize(source, from, count);
            if (length < 0 || length > bytesMax) {
                throw new CorruptBytes("a compressed block has an invalid header");
            }
            byte[] plain = new byte[(int) length];
            int written = context.decompressByteArray(plain, 0, plain.length, source, from, count);
            return ByteSlice.wrap(plain, 0, written);
        } catch (ZstdException malformed) {
            CorruptBytes corrupt = new CorruptBytes("a compressed block is malformed");
            corrupt.addSuppressed(malformed);
            throw corrupt;
        }
    }
}
