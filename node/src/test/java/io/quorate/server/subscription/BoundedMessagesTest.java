package io.quorate.server.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BoundedMessagesTest {
    private static final int BYTES_MAX = 100;

    @Test
    void onlyOversizedMessagesAreReplacedWhereverReadsTimeOut() throws IOException {
        Random random = new Random(1);
        ByteWriter sent = new ByteWriter();
        ByteWriter expected = new ByteWriter();
        for (int i = 0; i < 1_000; i++) {
            byte[] body = new byte[random.nextInt(2 * BYTES_MAX)];
            random.nextBytes(body);
            frame(ByteSlice.wrap(body), sent);
            frame(
                    body.length > BYTES_MAX ? BoundedMessages.MARKER : ByteSlice.wrap(body),
                    expected);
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
        BoundedMessages input = new BoundedMessages(socket, BYTES_MAX);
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

    private static void frame(ByteSlice body, ByteWriter out) {
        out.putByte('d');
        out.putInt(Integer.BYTES + body.length());
        out.putRaw(body);
    }
}
