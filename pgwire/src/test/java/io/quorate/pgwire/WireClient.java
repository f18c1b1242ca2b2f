package io.quorate.pgwire;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// A connection to a server on this machine that renders each backend message as one line.
final class WireClient implements AutoCloseable {
    static final String EOF = "EOF";

    /// Only turns a hang into a failure.
    private static final int READ_TIMEOUT_MILLIS = 30_000;

    private final Socket socket;
    private final DataInputStream in;

    WireClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(READ_TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    void send(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    /// The replies up to the first that starts with `prefix`, or up to the end of the connection.
    List<String> readUntil(String prefix) throws IOException {
        List<String> replies = new ArrayList<>();
        do {
            replies.add(read());
        } while (!replies.getLast().startsWith(prefix) && !replies.getLast().equals(EOF));
        return replies;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    private String read() throws IOException {
        try {
            char type = (char) in.readUnsignedByte();
            return render(type, ByteBuffer.wrap(in.readNBytes(in.readInt() - 4)));
        } catch (EOFException | SocketException closed) {
            return EOF;
        }
    }

    private static String render(char type, ByteBuffer body) {
        return switch (type) {
            case '1' -> "Parsed";
            case '2' -> "Bound";
            case '3' -> "Closed";
            case 'A' -> {
                body.getInt();
                yield "Notification " + string(body) + "=" + string(body);
            }
            case 'C' -> string(body);
            case 'D' -> "Row " + list(body, () -> text(body, body.getInt()));
            case 'E', 'N' -> diagnostic(body);
            case 'G' -> "CopyIn";
            case 'H' -> "CopyOut";
            case 'I' -> "Empty";
            case 'K' -> "Key";
            case 'R' -> "Authenticated";
            case 'S' -> "Status " + string(body) + "=" + string(body);
            case 'T' -> "Columns " + list(body, () -> column(body));
            case 'V' -> "Result " + text(body, body.getInt());
            case 'Z' -> "Ready " + (char) body.get();
            case 'c' -> "CopyDone";
            case 'd' -> "CopyData " + text(body, body.remaining()).strip();
            case 'n' -> "NoData";
            case 's' -> "Suspended";
            case 't' -> "Parameters " + list(body, () -> Integer.toString(body.getInt()));
            case 'v' -> "Negotiate";
            default -> throw new AssertionError("unknown backend message " + (int) type);
        };
    }

    /// Severity and SQLSTATE, and the routine where drivers act on it. The wording is free,
    /// except for what RAISE says in another encoding than UTF-8.
    private static String diagnostic(ByteBuffer body) {
        Map<Character, String> fields = new HashMap<>();
        for (byte code = body.get(); code != 0; code = body.get()) {
            fields.put((char) code, string(body));
        }
        String line = fields.get('V') + " " + fields.get('C');
        if ("P0001".equals(fields.get('C')) && fields.get('M').startsWith("«")) {
            return line + " " + fields.get('M');
        }
        return "RevalidateCachedQuery".equals(fields.get('R'))
                ? line + " " + fields.get('R')
                : line;
    }

    private static String column(ByteBuffer body) {
        String name = string(body);
        int typeOid = body.getInt(body.position() + 6);
        body.position(body.position() + 18);
        return name + ":" + typeOid;
    }

    private static List<String> list(ByteBuffer body, Supplier<String> element) {
        return Stream.generate(element).limit(Short.toUnsignedInt(body.getShort())).toList();
    }

    private static String string(ByteBuffer body) {
        int length = 0;
        while (body.get(body.position() + length) != 0) {
            length++;
        }
        String text = text(body, length);
        body.get();
        return text;
    }

    private static String text(ByteBuffer body, int length) {
        if (length < 0) {
            return "NULL";
        }
        byte[] bytes = new byte[length];
        body.get(bytes);
        String text = new String(bytes, StandardCharsets.UTF_8);
        return Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes)
                ? text
                : "«" + HexFormat.of().formatHex(bytes) + "»";
    }
}
