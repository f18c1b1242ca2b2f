package io.quorate.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.CorruptedFrameException;
import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.CorruptBytes;
import java.util.Arrays;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One end of a connection between nodes: cuts the bytes that arrive into frames, and holds no read buffer.
abstract class FrameHandler extends ChannelInboundHandlerAdapter {
    private static final Logger log = LoggerFactory.getLogger(FrameHandler.class);

    private static final byte[] NO_BYTES = {};

    /// A frame's array is at most so many times as long as what has arrived, so that a false length takes little memory.
    private static final int GROWTH = 8;

    private String closeReason = "connection closed";

    // The frame that is arriving.
    private int lengthBytesRead;
    private int length;
    private byte[] bytes = NO_BYTES;
    private int bytesRead;

    abstract void frame(Channel channel, Frame frame);

    abstract void closed(String reason);

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf buffer = (ByteBuf) message;
        Channel channel = context.channel();
        try {
            while (channel.isOpen() && readLength(buffer) && readBytes(buffer)) {
                frame(channel, takeFrame());
            }
        } catch (CorruptBytes corrupt) {
            log.warn(
                    "peer connection dropped remote={} reason=\"{}\"",
                    context.channel().remoteAddress(),
                    corrupt.getMessage());
            context.close();
        } finally {
            buffer.release();
        }
    }

    /// Returns whether the length is complete.
    private boolean readLength(ByteBuf buffer) {
        if (lengthBytesRead == 0 && buffer.isReadable(Integer.BYTES)) {
            length = buffer.readInt();
            lengthBytesRead = Integer.BYTES;
        }
        for (; lengthBytesRead < Integer.BYTES; lengthBytesRead++) {
            if (!buffer.isReadable()) {
                return false;
            }
            length = (length << Byte.SIZE) | buffer.readUnsignedByte();
        }
        if (length <= 0 || length > Frame.BYTES_MAX - Integer.BYTES) {
            throw new CorruptedFrameException("a frame of " + length + " bytes");
        }
        return true;
    }

    /// Returns whether the frame is complete.
    private boolean readBytes(ByteBuf buffer) {
        int count = Math.min(buffer.readableBytes(), length - bytesRead);
        if (bytesRead + count > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.min(length, GROWTH * (bytesRead + count)));
        }
        buffer.readBytes(bytes, bytesRead, count);
        bytesRead += count;
        return bytesRead == length;
    }

    private Frame takeFrame() {
        ByteSlice complete = ByteSlice.wrap(bytes);
        lengthBytesRead = 0;
        length = 0;
        bytes = NO_BYTES;
        bytesRead = 0;
        return Frame.read(complete);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        closed(closeReason);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        closeReason =
                cause.getCause() instanceof SSLException tls
                        ? PeerTls.describe(tls)
                        : String.valueOf(cause.getMessage());
        log.debug("peer connection failed remote={}", context.channel().remoteAddress(), cause);
        context.close();
    }
}
