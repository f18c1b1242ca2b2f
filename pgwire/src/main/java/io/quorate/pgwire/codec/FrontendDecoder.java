package io.quorate.pgwire.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.text.CharacterEncoding;
import io.quorate.pgwire.message.FrontendMessage;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Cuts the byte stream into messages. Limits as PostgreSQL's: 10,000 bytes for a start-up packet and
/// for messages that have no business being long, 1 GiB for the others. Until it has logged in, a client may send
/// 10,000 more bytes in all.
///
/// Only short messages wait in Netty's buffer. A long one is admitted by its header and collected on the heap; if it is
/// refused, its body is skipped and the connection goes on. While memory is short, a long message is
/// [postponed][FrontendMessage.Postponed] first. Long COPY data is passed on in chunks.
public final class FrontendDecoder extends ByteToMessageDecoder {
    /// The longest message that is buffered before it is admitted.
    public static final int BUFFERED_BYTES_MAX = 32 << 10;

    private static final int STARTUP_BYTES_MAX = 10_000;
    private static final int LOGIN_BYTES_MAX = 10_000;
    private static final int SMALL_BYTES_MAX = 10_000;
    private static final int LARGE_BYTES_MAX = 0x3fff_fffe;
    private static final int CANCEL_CODE = 80877102;
    private static final int SSL_CODE = 80877103;
    private static final int GSS_CODE = 80877104;
    private static final String SMALL_MESSAGES = "SHDECXXcf";

    private boolean started;
    private boolean broken;
    private final Admission admission;
    private int loginBytes;

    // Set by the connection's thread before it sends what the client waits for.
    private volatile boolean isLoggingIn;
    private volatile Sasl expected = Sasl.NONE;

    private enum Sasl {
        NONE,
        INITIAL,
        FURTHER
    }

    // The long message that is arriving. It has no body if it is COPY data or was refused.
    private char longType;
    private int missingBytes;
    private byte @Nullable [] longBody;
    private boolean isPostponed;

    /// Accounts for messages.
    public interface Admission {
        /// Called before a body is allocated. May refuse one above [#BUFFERED_BYTES_MAX] with a [QuorateException].
        void admit(int length);

        /// Returns whether a long message has to wait before it is admitted.
        default boolean postpones(int length) {
            return false;
        }
    }

    public FrontendDecoder(Admission admission) {
        this.admission = admission;
    }

    /// Limits what follows the start-up packet, until [#endLogin].
    public void beginLogin() {
        isLoggingIn = true;
    }

    /// Admits one SASL response.
    public void expectSasl(boolean isInitial) {
        expected = isInitial ? Sasl.INITIAL : Sasl.FURTHER;
    }

    public void endLogin() {
        isLoggingIn = false;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (broken) {
            in.skipBytes(in.readableBytes());
        } else if (isPostponed) {
            context.channel().config().setAutoRead(false);
        } else if (missingBytes > 0) {
            continueLong(in, out);
        } else if (started) {
            decodeMessage(context, in, out);
        } else {
            decodeOpening(in, out);
        }
        if (broken) {
            // Netty drops the connection if a message is emitted and no input was consumed.
            in.skipBytes(in.readableBytes());
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) throws Exception {
        if (isPostponed) {
            // The superclass would read on until it has a message.
            context.fireChannelReadComplete();
        } else {
            super.channelReadComplete(context);
        }
    }

    @Override
    protected void decodeLast(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        out.add(new FrontendMessage.Gone());
    }

    private void decodeOpening(ByteBuf in, List<Object> out) {
        if (in.readableBytes() < 8) {
            return;
        }
        int length = in.getInt(in.readerIndex());
        if (length < 8 || length > STARTUP_BYTES_MAX) {
            breakOff(null, out);
            return;
        }
        if (in.readableBytes() < length) {
            return;
        }
        in.skipBytes(4);
        int code = in.readInt();
        admission.admit(length - 8);
        ByteSlice body = read(in, length - 8);
        switch (code) {
            case SSL_CODE, GSS_CODE -> {
                if (in.isReadable()) {
                    // Bytes sent before the answer could pass for encrypted ones later.
                    breakOff(null, out);
                } else {
                    out.add(new FrontendMessage.EncryptionRequest(code == SSL_CODE));
                }
            }
            case CANCEL_CODE -> {
                if (body.length() < 8) {
                    breakOff(null, out);
                } else {
                    ByteBuffer fields = body.asByteBuffer();
                    out.add(new FrontendMessage.CancelRequest(fields.getInt(), body.slice(4)));
                }
            }
            default -> startup(code, body, out);
        }
    }

    private void startup(int code, ByteSlice body, List<Object> out) {
        int major = code >>> 16;
        if (major != 3) {
            // What speaks HTTP or an older protocol gets no further.
            broken = true;
            String error =
                    "unsupported frontend protocol %d.%d: server supports 3.0 to 3.0"
                            .formatted(major, code & 0xffff);
            out.add(
                    new FrontendMessage.Broken(
                            major > 3 && major < 100 ? error : null,
                            ErrorCode.FEATURE_NOT_SUPPORTED));
            return;
        }
        MessageReader reader = new MessageReader(body, CharacterEncoding.UTF8);
        Map<String, String> parameters = new LinkedHashMap<>();
        try {
            for (String name = reader.string(); !name.isEmpty(); name = reader.string()) {
                parameters.put(name, reader.string());
            }
        } catch (MalformedMessage e) {
            breakOff("invalid startup packet layout: expected terminator as last byte", out);
            return;
        }
        started = true;
        out.add(new FrontendMessage.Startup(major, code & 0xffff, parameters));
    }

    private void decodeMessage(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (in.readableBytes() < 5) {
            return;
        }
        char type = (char) in.getUnsignedByte(in.readerIndex());
        Sasl sasl = type == 'p' ? expected : Sasl.NONE;
        if ("QPBDECSHXFdcf".indexOf(type) < 0 && sasl == Sasl.NONE) {
            breakOff("invalid frontend message type " + (int) type, out);
            return;
        }
        int length = in.getInt(in.readerIndex() + 1);
        int most = SMALL_MESSAGES.indexOf(type) >= 0 ? SMALL_BYTES_MAX : LARGE_BYTES_MAX;
        boolean isLimited = isLoggingIn;
        if (length < 4 || length > (isLimited ? LOGIN_BYTES_MAX - loginBytes : most)) {
            breakOff(null, out);
            return;
        }
        if (length - 4 > BUFFERED_BYTES_MAX) {
            in.skipBytes(5);
            beginLong(context, type, length - 4, out);
            return;
        }
        if (in.readableBytes() < length + 1) {
            return;
        }
        in.skipBytes(5);
        admission.admit(length - 4);
        loginBytes += isLimited ? length : 0;
        if (sasl == Sasl.NONE) {
            out.add(FrontendParser.parse(type, read(in, length - 4)));
            return;
        }
        expected = Sasl.NONE;
        try {
            out.add(FrontendParser.sasl(read(in, length - 4), sasl == Sasl.INITIAL));
        } catch (MalformedMessage wrong) {
            breakOff("malformed SASL response", out);
        }
    }

    private void beginLong(ChannelHandlerContext context, char type, int length, List<Object> out) {
        longType = type;
        missingBytes = length;
        if (type == 'd') {
            return;
        }
        isPostponed = admission.postpones(length);
        if (isPostponed) {
            context.channel().config().setAutoRead(false);
            out.add(
                    new FrontendMessage.Postponed(
                            length,
                            refusal -> context.executor().execute(() -> resume(context, refusal))));
        } else {
            admitLong(out::add);
        }
    }

    private void admitLong(Consumer<FrontendMessage> out) {
        try {
            admission.admit(missingBytes);
            longBody = new byte[missingBytes];
        } catch (QuorateException refusal) {
            out.accept(refuseLong(refusal));
        }
    }

    /// Returns the error that waits in the place of the long message, and counts as an empty one.
    private FrontendMessage refuseLong(QuorateException refusal) {
        admission.admit(0);
        return new FrontendMessage.Malformed(refusal.message(), refusal.sqlState(), longType);
    }

    /// Goes on with a postponed message, beginning with the bytes that have arrived already.
    private void resume(ChannelHandlerContext context, @Nullable QuorateException refusal) {
        if (!context.channel().isActive()) {
            return;
        }
        isPostponed = false;
        if (refusal == null) {
            admitLong(context::fireChannelRead);
        } else {
            context.fireChannelRead(refuseLong(refusal));
        }
        context.channel().config().setAutoRead(true);
        try {
            channelRead(context, Unpooled.EMPTY_BUFFER);
            channelReadComplete(context);
        } catch (Exception failure) {
            context.fireExceptionCaught(failure);
        }
    }

    private void continueLong(ByteBuf in, List<Object> out) {
        int count = Math.min(Math.min(missingBytes, in.readableBytes()), BUFFERED_BYTES_MAX);
        byte[] body = longBody;
        if (body != null) {
            in.readBytes(body, body.length - missingBytes, count);
        } else if (longType == 'd') {
            admission.admit(count);
            out.add(new FrontendMessage.CopyData(read(in, count)));
        } else {
            in.skipBytes(count);
        }
        missingBytes -= count;
        if (missingBytes == 0 && body != null) {
            longBody = null;
            out.add(FrontendParser.parse(longType, ByteSlice.wrap(body)));
        }
    }

    private void breakOff(@Nullable String error, List<Object> out) {
        broken = true;
        out.add(new FrontendMessage.Broken(error, ErrorCode.PROTOCOL_VIOLATION));
    }

    private static ByteSlice read(ByteBuf in, int count) {
        byte[] bytes = new byte[count];
        in.readBytes(bytes);
        return ByteSlice.wrap(bytes);
    }
}
