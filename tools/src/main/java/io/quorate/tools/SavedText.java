package io.quorate.tools;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/// The contents of a text file as editors save it: in UTF-8 or UTF-16, with or without a byte order
/// mark.
public sealed interface SavedText {
    record Decoded(String text) implements SavedText {}

    /// @param line of the first wrong byte, from 1; 0 for the file as a whole
    record Unreadable(int line, String reason) implements SavedText {}

    static SavedText decode(byte[] bytes) {
        Charset charset = charsetOf(bytes);
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            String text = charset.newDecoder().decode(in).toString();
            return new Decoded(text.startsWith("\ufeff") ? text.substring(1) : text);
        } catch (CharacterCodingException malformed) {
            String upToFault = new String(bytes, 0, in.position(), charset) + "?";
            return new Unreadable(
                    (int) upToFault.lines().count(),
                    "this is not " + charset + " text; save the file as UTF-8");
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
}
