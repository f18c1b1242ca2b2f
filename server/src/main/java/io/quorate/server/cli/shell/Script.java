package io.quorate.server.cli.shell;

import io.quorate.tools.SavedText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Statements and commands for the [Shell].
///
/// @param name for messages; empty for text that the user has just typed
/// @param copyData the data of `COPY … FROM STDIN`; null if it follows the statement in the text
public record Script(String name, String text, @Nullable InputStream copyData) {
    private static final int MEBIBYTES_MAX = 128;

    public static Script read(Path file) throws IOException {
        if (Files.isDirectory(file)) {
            throw new IOException(file + " is a directory, not a script");
        }
        try (InputStream in = Files.newInputStream(file)) {
            return read(file.toString(), in);
        }
    }

    /// Reads the whole stream, so that no statement of an unreadable script runs.
    public static Script read(String name, InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(MEBIBYTES_MAX << 20);
        if (in.read() >= 0) {
            throw new IOException(
                    "%s is larger than %d MiB; run it with psql, or pipe its rows into -c 'COPY … FROM STDIN'"
                            .formatted(name, MEBIBYTES_MAX));
        }
        return switch (SavedText.decode(bytes)) {
            case SavedText.Decoded(String text) -> new Script(name, text, null);
            case SavedText.Unreadable(int line, String reason) ->
                    throw new IOException(name + ":" + line + ": " + reason);
        };
    }

    /// Reads a script among the resources of the shell.
    public static Script builtIn(String name) throws IOException {
        try (InputStream in = Script.class.getResourceAsStream(name)) {
            return read(name, Objects.requireNonNull(in, name));
        }
    }
}
