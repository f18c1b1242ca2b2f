package io.quorate.server.training;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/// The SQL files among this package's resources.
final class Scripts {
    private static final Pattern STATEMENT_END = Pattern.compile(";\\s*\\n");

    private Scripts() {}

    /// Of a file whose statements end with a semicolon.
    static List<String> statements(String name) {
        return STATEMENT_END.splitAsStream(text(name)).filter(sql -> !sql.isBlank()).toList();
    }

    /// Of a file with one statement on each line that is no comment.
    static List<String> lines(String name) {
        return text(name).lines().filter(line -> !line.startsWith("--")).toList();
    }

    private static String text(String name) {
        try (InputStream file = Objects.requireNonNull(Scripts.class.getResourceAsStream(name))) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
