package io.quorate.server.subscription;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.internal.replication.Publisher;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BoundedMessagesTest {
    private static final int BYTES_MAX = 100;

    @Test
    void onlyLargeMessagesAreCutWhereverReadsTimeOut() throws IOException {
        Random random = new Random(1);
        ByteWriter sent = new ByteWriter();
        ByteWriter expected = new ByteWriter();
        for (int i = 0; i < 1_000; i++) {
            byte[] body = new byte[random.nextInt(4 * BYTES_MAX)];
            random.nextBytes(body);
            frame(ByteSlice.wrap(body), sent);
            if (body.length <= BYTES_MAX) {
                frame(ByteSlice.wrap(body), expected);
                continue;
            }
            for (int from = 0; from < body.length; from += BYTES_MAX) {
                int to = Math.min(body.length, from + BYTES_MAX);
                ByteSlice kind =
                        ByteSlice.of(to < body.length ? Publisher.PIECE : Publisher.LAST_PIECE);
                frame(
                        BoundedMessages.MARKER
                                .concat(kind)
                                .concat(ByteSlice.wrap(body).slice(from, to)),
                        expected);
            }
        }
        InputStream bytes = new ByteArrayInputStream(sent.toSlice().toByteArray());
        InputStream socket =
                new InputStream() {
                    @Override
                    public int read() throws IOException {
                        return bytes.read();
                    }

                    @Override
                    public int read(byte[] target, int offset, int length) throws IOException {
                        if (random.nextInt(4) == 0) {
                            throw new SocketTimeoutException();
                        }
                        return bytes.read(
                                target,
                                offset,
                                Math.min(
                                        length,
                                        1 + random.nextInt(random.nextBoolean() ? 40 : 1_000)));
                    }
                };
        BoundedMessages input = new BoundedMessages(socket, BYTES_MAX, BYTES_MAX);
        ByteWriter received = new ByteWriter();
        byte[] buffer = new byte[32];
        int timeouts = 0;
        for (int read = 0; read >= 0; ) {
            try {
                read = input.read(buffer);
                received.putRaw(buffer, 0, Math.max(0, read));
            } catch (SocketTimeoutException repeatable) {
                timeouts++;
            }
        }
        assertThat(timeouts).isPositive();
        assertThat(received.toSlice()).isEqualTo(expected.toSlice());
    }

    @Test
    void aLargeMessageOfAnotherKindEndsTheConnection() {
        byte[] notice = {'N', 0x40, 0, 0, 4};
        BoundedMessages input =
                new BoundedMessages(new ByteArrayInputStream(notice), BYTES_MAX, BYTES_MAX);
        assertThatIOException()
                .isThrownBy(input::read)
                .withMessage("the publisher sent a message of 1073741824 bytes");
    }

    private static void frame(ByteSlice body, ByteWriter out) {
        out.putByte('d');
        out.putInt(Integer.BYTES + body.length());
        out.putRaw(body);
    }
}
