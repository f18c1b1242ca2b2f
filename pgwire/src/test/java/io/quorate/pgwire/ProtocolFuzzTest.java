package io.quorate.pgwire;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.pgwire.codec.FrontendDecoder;
import io.quorate.pgwire.message.FrontendMessage;
import io.quorate.testing.DefaultTier;
import io.quorate.testing.Scaled;
import io.quorate.testing.Seeds;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Seeded sequences of valid and damaged messages. `-Dquorate.seeds=N` runs more seeds.
@Scaled
@DefaultTier
final class ProtocolFuzzTest {

    private static final List<String> LINES =
            List.of(
                    "Query BEGIN",
                    "Query COMMIT",
                    "Query ROLLBACK",
                    "Run SAVEPOINT a",
                    "Run ROLLBACK TO a",
                    "Run RELEASE a",
                    "Run INSERT INTO t VALUES (1)",
                    "Run DELETE FROM t",
                    "Run COPY t TO STDOUT",
                    "Run DECLARE c CURSOR WITH HOLD FOR TABLE t",
                    "Run FETCH LAST c",
                    "Run MOVE 1 p",
                    "Run CLOSE ALL",
                    "Query SELECT 'é'; SHOW work_mem",
                    "Parse - FETCH 2 p",
                    "Parse - FETCH ALL c",
                    "Parse - EXECUTE s",
                    "Parse - DELETE FROM t RETURNING a",
                    "Parse -",
                    "Bind p s",
                    "Bind q s",
                    "Bind p -",
                    "Bind q -",
                    "Bind - v 1 {1} 2000-01-01",
                    "Bind - v binary:00010000000000000007 binary:00000001000000000000001700000001000000010000000400000007 binary:0000000000000001",
                    "Execute p 1",
                    "Execute q 1",
                    "Execute c 1",
                    "Execute p",
                    "Execute -",
                    "Describe S -",
                    "Describe P p",
                    "Describe P c",
                    "Close P p",
                    "Close S -",
                    "Flush",
                    "CopyData 1",
                    "CopyDone",
                    "CopyFail",
                    "Message F 00");

    @Test
    void decodingDoesNotDependOnPacketBoundaries() {
        for (int seed : Seeds.of(3_000, 50_000)) {
            Random random = new Random(seed);
            int count = 1 + random.nextInt(10);
            byte[] stream = Messages.startup(0, TestServer.LOGIN);
            for (int i = 0; i < count; i++) {
                stream =
                        Messages.concat(
                                stream,
                                random.nextInt(200) == 0 ? longQuery(random) : damagedBody(random));
            }
            boolean framed = random.nextBoolean();
            if (!framed) {
                stream = mutate(stream, random);
            }
            List<String> whole = decode(stream, () -> Integer.MAX_VALUE);
            assertThat(joined(decode(stream, () -> 1 + random.nextInt(20))))
                    .as("seed %d", seed)
                    .isEqualTo(joined(whole));
            if (framed) {
                assertThat(whole)
                        .as("seed %d", seed)
                        .hasSize(1 + count)
                        .noneMatch(each -> each.startsWith("Broken"));
            }
        }
    }

    @Test
    void wellFramedInputNeverBreaksTheSession() throws IOException {
        try (PgServer server = TestServer.start()) {
            for (int seed : Seeds.of(300, 5_000)) {
                try (WireClient client = TestServer.connect(server.port(), TestServer.LOGIN)) {
                    client.send(session(new Random(seed)));
                    assertThat(client.readUntil(WireClient.EOF))
                            .as("seed %d", seed)
                            .noneMatch(
                                    reply -> reply.startsWith("FATAL") || reply.contains("XX000"))
                            .endsWith("Row [alive]", "SELECT 1", "Ready I", WireClient.EOF);
                }
            }
        }
    }

    private static byte[] session(Random random) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(
                lines(
                        "Query CREATE TABLE IF NOT EXISTS t (a int)",
                        "Parse s SELECT generate_series(1, 5)",
                        "Parse v SELECT $1::numeric, $2::int[], $3::timestamp",
                        "Query BEGIN",
                        "Bind p s",
                        "Query SAVEPOINT a"));
        for (int round = 0; round < 15; round++) {
            for (int i = random.nextInt(5); i >= 0; i--) {
                out.writeBytes(random.nextInt(5) == 0 ? damagedBody(random) : valid(random));
            }
            out.writeBytes(
                    random.nextBoolean() ? lines("Sync") : lines("Sync", "Query ROLLBACK TO a"));
        }
        out.writeBytes(lines("Query ROLLBACK", "Query SELECT 'alive'", "Message X"));
        return out.toByteArray();
    }

    private static byte[] lines(String... lines) {
        return Messages.concat(Stream.of(lines).map(Messages::encode).toArray());
    }

    private static byte[] valid(Random random) {
        return Messages.encode(LINES.get(random.nextInt(LINES.size())));
    }

    private static byte[] longQuery(Random random) {
        return Messages.message(
                'Q', "x".repeat(FrontendDecoder.BUFFERED_BYTES_MAX - 2 + random.nextInt(4)));
    }

    /// One message with a correct header.
    private static byte[] damagedBody(Random random) {
        byte[] message = valid(random);
        byte[] body = Arrays.copyOfRange(message, 5, 1 + ByteBuffer.wrap(message).getInt(1));
        char type =
                random.nextInt(8) == 0 ? "QPBDECSH".charAt(random.nextInt(8)) : (char) message[0];
        return Messages.message(type, mutate(body, random));
    }

    private static byte[] mutate(byte[] original, Random random) {
        byte[] bytes =
                Arrays.copyOf(
                        original,
                        random.nextInt(4) == 0
                                ? random.nextInt(original.length + 5)
                                : original.length);
        for (int i = random.nextInt(4); i > 0 && bytes.length > 0; i--) {
            int[] values = {0, 1, 0x7f, 0x80, 0xff, random.nextInt(256)};
            bytes[random.nextInt(bytes.length)] = (byte) values[random.nextInt(values.length)];
        }
        return bytes;
    }

    /// The decoded messages as text.
    private static List<String> decode(byte[] stream, Supplier<Integer> packetBytes) {
        EmbeddedChannel channel =
                new EmbeddedChannel(
                        new FrontendDecoder(length -> {
                            if (length > 1 << 16) {
                                throw new QuorateException(
                                        ErrorCode.PROGRAM_LIMIT_EXCEEDED, "too long");
                            }
                        }));
        for (int at = 0; at < stream.length; ) {
            int length = Math.min(packetBytes.get(), stream.length - at);
            channel.writeInbound(Unpooled.copiedBuffer(stream, at, length));
            at += length;
        }
        List<String> messages = new ArrayList<>();
        for (Object message : channel.inboundMessages()) {
            messages.add(
                    switch (message) {
                        case FrontendMessage.Parse parse ->
                                Arrays.deepToString(
                                        new Object[] {
                                            parse.statement(), parse.sql(), parse.parameterTypes()
                                        });
                        case FrontendMessage.Bind bind ->
                                Arrays.deepToString(
                                        new Object[] {
                                            bind.portal(),
                                            bind.statement(),
                                            bind.parameterFormats(),
                                            bind.values(),
                                            bind.resultFormats()
                                        });
                        case FrontendMessage.CopyData data ->
                                "<" + HexFormat.of().formatHex(data.data().toByteArray()) + ">";
                        default -> message.toString();
                    });
        }
        channel.finishAndReleaseAll();
        return messages;
    }

    /// Long COPY data is passed on as it arrives, so only its concatenation is comparable.
    private static String joined(List<String> messages) {
        return String.join("\n", messages).replace(">\n<", "");
    }
}
