package io.quorate.tests.cluster.limits;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;

/// A protocol client that can pipeline, stop reading, and skip large rows.
final class RawClient implements AutoCloseable {
    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private boolean hasFailed;

    /// Connects and sends nothing.
    RawClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(120_000);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
    }

    /// How long a read waits.
    void setTimeout(int millis) throws IOException {
        socket.setSoTimeout(millis);
    }

    /// Whether the last answer had an error.
    boolean hasFailed() {
        return hasFailed;
    }

    String start() throws IOException {
        String packet = "\0\3\0\0user\0quorate\0\0";
        out.writeInt(4 + packet.length());
        out.writeBytes(packet);
        flush();
        return answer();
    }

    String query(String sql) throws IOException {
        send('Q', sql + '\0');
        flush();
        return answer();
    }

    /// Runs the unnamed statement, as drivers do.
    String extended(String sql) throws IOException {
        parse("", sql);
        return run("");
    }

    String run(String statement) throws IOException {
        bind("", statement);
        execute("", 0);
        return sync();
    }

    String copy(String sql, String data, int times) throws IOException {
        send('Q', sql + '\0');
        for (int i = 0; i < times; i++) {
            send('d', data);
        }
        send('c', "");
        flush();
        return answer();
    }

    void parse(String name, String sql) throws IOException {
        send('P', name + '\0' + sql + "\0\0\0");
    }

    /// All texts are ASCII.
    void bind(String portal, String statement, String... values) throws IOException {
        String head = portal + '\0' + statement + "\0\0\0";
        int length = head.length() + 4;
        for (String value : values) {
            length += 4 + value.length();
        }
        header('B', length);
        out.writeBytes(head);
        out.writeShort(values.length);
        for (String value : values) {
            out.writeInt(value.length());
            out.write(value.getBytes(UTF_8));
        }
        out.writeShort(0);
    }

    void execute(String portal, int rowsMax) throws IOException {
        header('E', portal.length() + 5);
        out.writeBytes(portal + '\0');
        out.writeInt(rowsMax);
    }

    String sync() throws IOException {
        send('S', "");
        flush();
        return answer();
    }

    void send(char type, String body) throws IOException {
        byte[] bytes = body.getBytes(UTF_8);
        header(type, bytes.length);
        out.write(bytes);
    }

    void header(char type, int length) throws IOException {
        out.write(type);
        out.writeInt(4 + length);
    }

    void flush() throws IOException {
        out.flush();
    }

    /// Waits until the answer begins, and leaves it unread.
    void awaitAnswer() throws IOException {
        in.mark(1);
        in.readByte();
        in.reset();
    }

    /// Reads up to ReadyForQuery. Gives the error from its SQLSTATE on, or else the first value of the last row (its
    /// size if it is long), or else "ok".
    String answer() throws IOException {
        String answer = "ok";
        hasFailed = false;
        while (true) {
            int type = in.readByte();
            int length = in.readInt() - 4;
            if (type == 'E') {
                hasFailed = true;
                String error = new String(in.readNBytes(length), UTF_8);
                answer = error.substring(error.indexOf("\0C") + 2).replaceAll("\0.?", " ");
                if (error.startsWith("SFATAL")) {
                    return answer;
                }
            } else if (type == 'D') {
                in.readShort();
                int size = Math.max(0, in.readInt());
                byte[] value = in.readNBytes(Math.min(size, 100));
                in.skipNBytes(length - 6L - value.length);
                answer = size > 100 ? size + " bytes" : new String(value, UTF_8);
            } else {
                in.skipNBytes(length);
                if (type == 'Z') {
                    return answer;
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
