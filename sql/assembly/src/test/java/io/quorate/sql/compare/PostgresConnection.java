package io.quorate.sql.compare;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// As much of PostgreSQL's protocol as it takes to send a statement and read its rows as text.
public final class PostgresConnection implements Answer.Source {
    private static final int PROTOCOL_VERSION = 3 << 16;

    /// What is larger is not kept: the answer is that of a query that took too long.
    private static final int ROWS_MAX = 100_000;

    private static final int ROW_BYTES_MAX = 1 << 24;

    private final SocketChannel channel;
    private final DataInputStream in;
    private final Transcript transcript = new Transcript();

    PostgresConnection(Path socket) throws IOException {
        this(UnixDomainSocketAddress.of(socket), "postgres");
    }

    public PostgresConnection(SocketAddress address, String database) throws IOException {
        channel = SocketChannel.open(address);
        in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(channel)));
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        new DataOutputStream(body).writeInt(PROTOCOL_VERSION);
        body.write(
                ("user\0quorate\0database\0" + database + "\0\0").getBytes(StandardCharsets.UTF_8));
        send(new byte[0], body.toByteArray());
        read();
    }

    @Override
    public Answer ask(String sql) {
        return ask(sql, "");
    }

    /// @param copyData the input of COPY FROM STDIN, or empty. The server discards it if the statement fails.
    public Answer ask(String sql, String copyData) {
        try {
            send(new byte[] {'Q'}, (sql + '\0').getBytes(StandardCharsets.UTF_8));
            if (!copyData.isEmpty()) {
                send(new byte[] {'d'}, copyData.getBytes(StandardCharsets.UTF_8));
                send(new byte[] {'c'}, new byte[0]);
            }
            return read();
        } catch (IOException e) {
            throw new UncheckedIOException(sql, e);
        }
    }

    /// Sends Parse and Describe for the unnamed statement, and then Sync. No type is declared.
    public Answer describe(String sql) {
        try {
            sendParse(sql);
            send(new byte[] {'D'}, new byte[] {'S', 0});
            return sync();
        } catch (IOException e) {
            throw new UncheckedIOException(sql, e);
        }
    }

    /// Runs the unnamed statement with values in text form, in one exchange.
    ///
    /// @param sql is parsed first; null runs the statement of [#describe]
    public Answer execute(@Nullable String sql, List<String> values) {
        try {
            if (sql != null) {
                sendParse(sql);
            }
            ByteArrayOutputStream bind = new ByteArrayOutputStream();
            DataOutputStream fields = new DataOutputStream(bind);
            // The names of the portal and the statement, and the count of formats.
            fields.writeInt(0);
            fields.writeShort(values.size());
            for (String value : values) {
                byte[] text = value.getBytes(StandardCharsets.UTF_8);
                fields.writeInt(text.length);
                fields.write(text);
            }
            fields.writeShort(0);
            send(new byte[] {'B'}, bind.toByteArray());
            send(new byte[] {'E'}, new byte[5]);
            return sync();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void sendParse(String sql) throws IOException {
        send(new byte[] {'P'}, ('\0' + sql + "\0\0\0").getBytes(StandardCharsets.UTF_8));
    }

    private Answer sync() throws IOException {
        send(new byte[] {'S'}, new byte[0]);
        return read();
    }

    /// The answer in the notation of the session scripts.
    public List<String> transcribe(String sql) {
        ask(sql);
        return transcript.lines();
    }

    private void send(byte[] kind, byte[] body) throws IOException {
        ByteBuffer message = ByteBuffer.allocate(kind.length + 4 + body.length);
        message.put(kind).putInt(4 + body.length).put(body).flip();
        while (message.hasRemaining()) {
            channel.write(message);
        }
    }

    /// Everything up to the next ReadyForQuery.
    private Answer read() throws IOException {
        List<Integer> types = new ArrayList<>();
        List<String> rows = new ArrayList<>();
        Answer.Failure failure = null;
        transcript.clear();
        while (true) {
            byte kind = in.readByte();
            int length = in.readInt() - 4;
            if (length > ROW_BYTES_MAX || rows.size() == ROWS_MAX && kind == 'D') {
                in.skipNBytes(length);
                failure = new Answer.Failure("57014", "too much to compare");
                continue;
            }
            byte[] body = in.readNBytes(length);
            ByteBuffer fields = ByteBuffer.wrap(body);
            switch (kind) {
                case 'T' -> {
                    types.clear();
                    List<String> names = new ArrayList<>();
                    for (int left = fields.getShort(); left > 0; left--) {
                        names.add(text(fields));
                        fields.position(fields.position() + 6);
                        types.add(fields.getInt());
                        fields.position(fields.position() + 8);
                    }
                    transcript.row(String.join("|", names));
                }
                case 'D' -> {
                    rows.add(row(fields));
                    transcript.row(rows.getLast());
                }
                case 'C' -> transcript.complete(text(fields));
                case 'N' -> transcript.report(report(fields));
                case 'E' -> {
                    Map<Character, String> parts = report(fields);
                    transcript.report(parts);
                    failure = new Answer.Failure(parts.get('C'), parts.get('M'));
                }
                case 'Z' -> {
                    return failure == null ? new Answer.Rows(types, rows) : failure;
                }
                default -> {
                    // Parameters and keys.
                }
            }
        }
    }

    private static String row(ByteBuffer fields) {
        StringBuilder row = new StringBuilder();
        int count = fields.getShort();
        for (int i = 0; i < count; i++) {
            int length = fields.getInt();
            row.append(i == 0 ? "" : "|");
            if (length < 0) {
                row.append("NULL");
            } else {
                byte[] value = new byte[length];
                fields.get(value);
                row.append(new String(value, StandardCharsets.UTF_8));
            }
        }
        return row.toString();
    }

    private static Map<Character, String> report(ByteBuffer fields) {
        Map<Character, String> parts = new HashMap<>();
        for (byte code = fields.get(); code != 0; code = fields.get()) {
            parts.put((char) code, text(fields));
        }
        return parts;
    }

    /// Up to the next zero.
    private static String text(ByteBuffer fields) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        for (byte next = fields.get(); next != 0; next = fields.get()) {
            text.write(next);
        }
        return text.toString(StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
