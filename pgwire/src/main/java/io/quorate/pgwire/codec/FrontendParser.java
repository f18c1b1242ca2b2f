package io.quorate.pgwire.codec;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.text.CharacterEncoding;
import io.quorate.pgwire.message.FrontendMessage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The body of each kind of message.
public final class FrontendParser {
    private FrontendParser() {}

    /// Parses a message before its encoding is known.
    static FrontendMessage parse(char type, ByteSlice body) {
        MessageReader in = new MessageReader(body, CharacterEncoding.UTF8);
        FrontendMessage message = parse(type, in);
        return in.isAscii() ? message : new FrontendMessage.Encoded(type, body, message);
    }

    /// Returns what a message says in an encoding.
    public static FrontendMessage decode(
            FrontendMessage.Encoded message, CharacterEncoding encoding) {
        return encoding.isUtf8()
                ? message.inUtf8()
                : parse(message.type(), new MessageReader(message.body(), encoding));
    }

    private static FrontendMessage parse(char type, MessageReader in) {
        try {
            return fields(type, in);
        } catch (MalformedMessage wrong) {
            return new FrontendMessage.Malformed(wrong.message(), wrong.sqlState(), type);
        }
    }

    private static FrontendMessage fields(char type, MessageReader in) throws MalformedMessage {
        FrontendMessage message =
                switch (type) {
                    case 'Q' -> new FrontendMessage.Query(in.string());
                    case 'P' -> parseMessage(in);
                    case 'B' -> bind(in);
                    case 'D' -> describe(in);
                    case 'E' -> new FrontendMessage.Execute(in.string(), in.int32());
                    case 'C' -> close(in);
                    case 'H' -> new FrontendMessage.Flush();
                    case 'S' -> new FrontendMessage.Sync();
                    case 'X' -> new FrontendMessage.Terminate();
                    case 'd' -> new FrontendMessage.CopyData(in.rest());
                    case 'c' -> new FrontendMessage.CopyDone();
                    case 'f' -> new FrontendMessage.CopyFail(in.string());
                    case 'F' -> functionCall(in);
                    default -> throw new MalformedMessage("invalid message type", "08P01");
                };
        in.end();
        return message;
    }

    /// @param isInitial whether it is the client's first, which names the mechanism
    static FrontendMessage sasl(ByteSlice body, boolean isInitial) throws MalformedMessage {
        MessageReader in = new MessageReader(body, CharacterEncoding.UTF8);
        String mechanism = isInitial ? in.string() : "";
        ByteSlice data = in.bytes(isInitial ? in.int32() : body.length());
        in.end();
        return new FrontendMessage.SaslResponse(mechanism, in.decode(data));
    }

    private static FrontendMessage parseMessage(MessageReader in) throws MalformedMessage {
        String statement = in.string();
        String sql = in.string();
        int[] types = new int[in.count()];
        for (int i = 0; i < types.length; i++) {
            types[i] = in.int32();
        }
        return new FrontendMessage.Parse(statement, sql, types);
    }

    private static FrontendMessage bind(MessageReader in) throws MalformedMessage {
        String portal = in.string();
        String statement = in.string();
        return new FrontendMessage.Bind(portal, statement, formats(in), values(in), formats(in));
    }

    private static FrontendMessage functionCall(MessageReader in) throws MalformedMessage {
        return new FrontendMessage.FunctionCall(
                in.int32(),
                new FrontendMessage.Bind(
                        "", "", formats(in), values(in), validFormats(in.int16())));
    }

    private static List<@Nullable ByteSlice> values(MessageReader in) throws MalformedMessage {
        int count = in.count();
        List<@Nullable ByteSlice> values = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            values.add(in.value());
        }
        return values;
    }

    private static int[] formats(MessageReader in) throws MalformedMessage {
        return validFormats(in.int16s());
    }

    private static int[] validFormats(int... formats) throws MalformedMessage {
        for (int format : formats) {
            if (format != 0 && format != 1) {
                throw new MalformedMessage("unsupported format code: " + format, "22023");
            }
        }
        return formats;
    }

    private static FrontendMessage describe(MessageReader in) throws MalformedMessage {
        int kind = in.readByte();
        String name = in.string();
        return switch (kind) {
            case 'S' -> new FrontendMessage.DescribeStatement(name);
            case 'P' -> new FrontendMessage.DescribePortal(name);
            default ->
                    throw new MalformedMessage("invalid DESCRIBE message subtype " + kind, "08P01");
        };
    }

    private static FrontendMessage close(MessageReader in) throws MalformedMessage {
        int kind = in.readByte();
        String name = in.string();
        return switch (kind) {
            case 'S' -> new FrontendMessage.CloseStatement(name);
            case 'P' -> new FrontendMessage.ClosePortal(name);
            default -> throw new MalformedMessage("invalid CLOSE message subtype " + kind, "08P01");
        };
    }
}
