package io.quorate.tests.cluster.guides;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.tests.cluster.Await;
import io.quorate.tests.cluster.Subprocess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;

/// One bash on a pseudo-terminal, so that programs print what a user sees. Closing kills all that it has started.
final class Terminal implements AutoCloseable {
    /// Only detects a hang.
    private static final long COMMAND_SECONDS_MAX = 600;

    private static final String PROMPT = "<next command>";
    private static final String SPAWN = "import pty, sys; pty.spawn(sys.argv[1:])";
    private static final String LOOP =
            "stty -echo; while printf '" + PROMPT + "'; read -r; do source ./.command; done";

    private final Path directory;
    private final Subprocess shell;
    private int charactersRead;

    Terminal(Path python, Path directory, Map<String, String> environment) throws IOException {
        this.directory = directory;
        ProcessBuilder builder =
                new ProcessBuilder(python.toString(), "-c", SPAWN, "bash", "-c", LOOP);
        builder.environment().clear();
        builder.environment().putAll(environment);
        shell = new Subprocess(builder.directory(directory.toFile()));
        charactersRead = shell.awaitOutput(PROMPT).length();
    }

    /// Returns the command's output and errors, without trailing spaces and empty last lines.
    String run(String command) {
        try {
            Files.writeString(directory.resolve(".command"), command);
            shell.send("");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Await.until(
                command, COMMAND_SECONDS_MAX, () -> unread().endsWith(PROMPT) || !shell.isAlive());
        String output = unread();
        assertThat(output).as(command).endsWith(PROMPT);
        charactersRead += output.length();
        return output.replace(PROMPT, "")
                .stripTrailing()
                .lines()
                .map(line -> line.stripTrailing() + "\n")
                .collect(Collectors.joining());
    }

    private String unread() {
        return shell.output().substring(charactersRead);
    }

    @Override
    public void close() throws IOException {
        shell.close();
    }
}
