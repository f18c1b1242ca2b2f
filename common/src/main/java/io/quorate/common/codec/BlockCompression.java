package io.quorate.common.codec;

import com.github.luben.zstd.Zstd;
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
        return ByteSlice.wrap(Zstd.compress(block.asReadOnlyArray(), LEVEL));
    }

    /// Throws [CorruptBytes] unless the frame is well-formed and holds at most `bytesMax` bytes.
    public static ByteSlice decompress(ByteSlice frame, int bytesMax) {
        byte[] source = frame.asReadOnlyArray();
        try {
            long length = source.length == 0 ? -1 : Zstd.getFrameContentSize(source);
            if (length < 0 || length > bytesMax) {
                throw new CorruptBytes("a compressed block has an invalid header");
            }
            return ByteSlice.wrap(Zstd.decompress(source, (int) length));
        } catch (ZstdException malformed) {
            CorruptBytes corrupt = new CorruptBytes("a compressed block is malformed");
            corrupt.addSuppressed(malformed);
            throw corrupt;
        }
    }
}
