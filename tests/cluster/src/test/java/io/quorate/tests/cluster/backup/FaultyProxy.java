package io.quorate.tests.cluster.backup;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Relays connections to a port on loopback, and breaks some in the middle of a transfer.
final class FaultyProxy implements AutoCloseable {
    private static final int CUT_AFTER_BYTES = 200_000;
    private static final Pattern REQUEST = Pattern.compile("([A-Z]+ \\S+) HTTP/");

    /// How many more uploads and downloads are to break off.
    final AtomicInteger uploadsToCut = new AtomicInteger();

    final AtomicInteger downloadsToCut = new AtomicInteger();

    /// While set, the upload of a manifest never arrives.
    final AtomicBoolean holdsManifests = new AtomicBoolean();

    final AtomicInteger manifestsHeld = new AtomicInteger();
    final AtomicLong downloadedBytes = new AtomicLong();

    /// The method and target of each request.
    final Queue<String> requests = new ConcurrentLinkedQueue<>();

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final int target;

    FaultyProxy(int target) throws IOException {
        this.target = target;
        Thread.ofVirtual().start(this::accept);
    }

    String endpoint() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                Socket server = new Socket(InetAddress.getLoopbackAddress(), target);
                client.setTcpNoDelay(true);
                server.setTcpNoDelay(true);
                Thread.ofVirtual()
                        .start(() -> relay(client, server, uploadsToCut, new AtomicLong()));
                Thread.ofVirtual()
                        .start(() -> relay(server, client, downloadsToCut, downloadedBytes));
            }
        } catch (IOException _) {
            // The proxy was closed.
        }
    }

    private void relay(Socket from, Socket to, AtomicInteger cuts, AtomicLong relayed) {
        byte[] buffer = new byte[16 << 10];
        long bytes = 0;
        try (from;
                to) {
            InputStream in = from.getInputStream();
            for (int count = in.read(buffer); count > 0; count = in.read(buffer)) {
                bytes += count;
                Matcher request =
                        REQUEST.matcher(new String(buffer, 0, count, StandardCharsets.ISO_8859_1));
                if (request.lookingAt()) {
                    requests.add(request.group(1));
                }
                if (bytes > CUT_AFTER_BYTES
                        && cuts.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
                    return;
                }
                if (holdsManifests.get() && startsManifestUpload(buffer, count)) {
                    manifestsHeld.incrementAndGet();
                    in.readAllBytes();
                    return;
                }
                to.getOutputStream().write(buffer, 0, count);
                relayed.addAndGet(count);
            }
        } catch (IOException _) {
            // One side has closed its connection, and now the other is closed too.
        }
    }

    private static boolean startsManifestUpload(byte[] buffer, int count) {
        return new String(buffer, 0, count, StandardCharsets.ISO_8859_1)
                .matches("(?s)PUT \\S+/manifest .*");
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
