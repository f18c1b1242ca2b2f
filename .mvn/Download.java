import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;

/// Copies a URL to a file on a machine without curl. It runs from source on the machine's own Java, 11 or later.
final class Download {
    private static final int TIMEOUT_MILLIS = 60_000;

    private Download() {}

    public static void main(String[] arguments) {
        try {
            copy(URI.create(arguments[0]).toURL().openConnection(), Path.of(arguments[1]));
        } catch (IOException | IllegalArgumentException e) {
            System.err.println(e);
            System.exit(1);
        }
    }

    private static void copy(URLConnection source, Path file) throws IOException {
        source.setConnectTimeout(TIMEOUT_MILLIS);
        source.setReadTimeout(TIMEOUT_MILLIS);
        try (InputStream in = source.getInputStream();
                OutputStream out = Files.newOutputStream(file)) {
            byte[] buffer = new byte[1_000_000];
            int megabytes = 0;
            for (int count; (count = in.readNBytes(buffer, 0, buffer.length)) > 0; ) {
                out.write(buffer, 0, count);
                System.err.print("\r" + ++megabytes + " MB");
            }
        } finally {
            System.err.println();
        }
    }
}
