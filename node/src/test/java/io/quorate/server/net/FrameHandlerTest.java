package io.quorate.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.common.bytes.ByteSlice;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FrameHandlerTest {
    private final List<Frame> received = new ArrayList<>();
    private final EmbeddedChannel channel =
            new EmbeddedChannel(
                    new FrameHandler() {
                        @Override
                        void frame(Channel from, Frame frame) {
                            received.add(frame);
                        }

                        @Override
                        void closed(String reason) {}
                    });

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 4, 5, 8_192, 1_000_000})
    void framesArriveWholeWhereverReadsEnd(int readBytes) {
        List<Frame> sent = new ArrayList<>();
        ByteBuf stream = Unpooled.buffer();
        for (int length : new int[] {0, 1, 200, 70_000, 0, 300}) {
            byte[] body = new byte[length];
            new Random(length).nextBytes(body);
            sent.add(new Frame.Message("topic", ByteSlice.wrap(body)));
            stream.writeBytes(sent.getLast().head().toByteArray()).writeBytes(body);
        }
        while (stream.isReadable()) {
            channel.writeInbound(
                    stream.readRetainedSlice(Math.min(readBytes, stream.readableBytes())));
            assertThat(stream.refCnt()).as("no read buffer is held").isOne();
        }
        assertThat(received).isEqualTo(sent);
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, Frame.BYTES_MAX})
    void anImpossibleLengthEndsTheConnection(int length) {
        ByteBuf stream =
                Unpooled.buffer().writeInt(length).writeBytes(Frame.ping().head().toByteArray());

        channel.writeInbound(stream);

        assertThat(channel.isOpen()).isFalse();
        assertThat(received).isEmpty();
        assertThat(stream.refCnt()).isZero();
    }
}
