import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/// Keeps the servers at some ports paused until it is closed, or this process ends.
final class Pause implements AutoCloseable {
    private final Process process;

    Pause(List<String> ports) {
        List<String> command = new ArrayList<>(List.of("python3", "-B", "bench/processes.py"));
        command.addAll(ports);
        try {
            var builder = new ProcessBuilder(command);
            process = builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
            if (process.inputReader().readLine() == null) {
                throw new IllegalStateException("cannot pause the servers at " + ports);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        try {
            process.getOutputStream().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (process.onExit().join().exitValue() != 0) {
            throw new IllegalStateException("the pause failed; the servers may need SIGCONT");
        }
    }
}
