package io.quorate.common.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import java.util.List;
import org.junit.jupiter.api.Test;

class BlockCompressionTest {
    private static final ByteSlice TEXT = ByteSlice.utf8("quorate ".repeat(1_000));

    @Test
    void blocksRoundTrip() {
        for (ByteSlice block : List.of(ByteSlice.EMPTY, TEXT, TEXT.slice(3, 500))) {
            ByteSlice frame = BlockCompression.compress(block);
            assertThat(frame.length()).isLessThan(50);
            assertThat(BlockCompression.decompress(frame, block.length())).isEqualTo(block);
        }
    }

    @Test
    void truncatedAndOversizedFramesAreRefused() {
        ByteSlice frame = BlockCompression.compress(TEXT);
        assertThatThrownBy(() -> BlockCompression.decompress(frame, TEXT.length() - 1))
                .isInstanceOf(CorruptBytes.class);
        for (int length = 0; length < frame.length(); length++) {
            ByteSlice truncated = frame.slice(0, length);
            assertThatThrownBy(() -> BlockCompression.decompress(truncated, TEXT.length()))
                    .isInstanceOf(CorruptBytes.class);
        }
    }
}
