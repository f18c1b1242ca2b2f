package io.quorate.server.cli;

import io.quorate.tools.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Reads a configuration file as editors save it, and as it is pasted from web pages.
final class ConfigurationText {
    private static final int BYTES_MAX = 1 << 20;

    /// The tabs and no-break spaces that stand for blanks between a key and its value, and at the end of a line.
    private static final Pattern AFTER_KEY = Pattern.compile("^([^#:\"']*?)\\h*:\\h+");

    private static final Pattern AT_END = Pattern.compile("(?<!\\h)\\h++$");
    private static final Pattern BEFORE_COMMENT = Pattern.compile("^([^#\"']*?)(?<!\\h)\\h++#");

    private ConfigurationText() {}

    /// Throws IllegalArgumentException, with the place and the cause, for what is not text.
    static String read(Path file) throws IOException {
        byte[] bytes;
        try (var in = Files.newInputStream(file)) {
            bytes = in.readNBytes(BYTES_MAX + 1);
        }
        if (bytes.length > BYTES_MAX) {
            throw new IllegalArgumentException(file + ": a configuration has at most 1 MiB");
        }
        List<String> lines = new ArrayList<>();
        for (String line : decode(file, bytes).lines().toList()) {
            lines.add(withPlainBlanks(line));
        }
        return String.join("\n", lines);
    }

    private static String decode(Path file, byte[] bytes) {
        return switch (SavedText.decode(bytes)) {
            case SavedText.Decoded(String text) -> text;
            case SavedText.Unreadable(int line, String reason) ->
                    throw new IllegalArgumentException(file + ":" + line + ": " + reason);
        };
    }

    private static String withPlainBlanks(String line) {
        int indent = 0;
        while (indent < line.length()
                && (line.charAt(indent) == ' ' || line.charAt(indent) == '\u00a0')) {
            indent++;
        }
        String rest = AT_END.matcher(line.substring(indent)).replaceFirst("");
        rest = AFTER_KEY.matcher(rest).replaceFirst("$1: ");
        return " ".repeat(indent) + BEFORE_COMMENT.matcher(rest).replaceFirst("$1 #");
    }
}
