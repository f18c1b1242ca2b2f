package io.quorate.server.cli;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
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
        Charset charset = charsetOf(bytes);
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            String text = charset.newDecoder().decode(in).toString();
            return text.startsWith("\ufeff") ? text.substring(1) : text;
        } catch (CharacterCodingException malformed) {
            long line =
                    1
                            + new String(bytes, 0, in.position(), charset)
                                    .chars()
                                    .filter(c -> c == '\n')
                                    .count();
            throw new IllegalArgumentException(
                    file
                            + ":"
                            + line
                            + ": this is not "
                            + charset
                            + " text; save the file as UTF-8",
                    malformed);
        }
    }

    /// As YAML 1.2, section 5.2: by the byte order mark, or else by the zero byte of an ASCII character.
    private static Charset charsetOf(byte[] bytes) {
        if (bytes.length < 2) {
            return StandardCharsets.UTF_8;
        }
        if (bytes[0] == 0 || (bytes[0] == (byte) 0xfe && bytes[1] == (byte) 0xff)) {
            return StandardCharsets.UTF_16BE;
        }
        return bytes[1] == 0 || (bytes[0] == (byte) 0xff && bytes[1] == (byte) 0xfe)
                ? StandardCharsets.UTF_16LE
                : StandardCharsets.UTF_8;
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
