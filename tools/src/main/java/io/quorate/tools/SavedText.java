package io.quorate.tools;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/// Decodes a text file as editors save it: in UTF-8 or UTF-16, with or without a byte order mark.
public final class SavedText {
    /// The bytes are not text in the encoding that they announce.
    public static final class Malformed extends Exception {
        private final int line;

        private Malformed(int line, Charset charset, CharacterCodingException cause) {
            super("this is not " + charset + " text; save the file as UTF-8", cause);
            this.line = line;
        }

        /// Returns the number of the line with the first wrong byte, from 1.
        public int line() {
            return line;
        }
    }

    private SavedText() {}

    public static String decode(byte[] bytes) throws Malformed {
        Charset charset = charsetOf(bytes);
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            String text = charset.newDecoder().decode(in).toString();
            return text.startsWith("\ufeff") ? text.substring(1) : text;
        } catch (CharacterCodingException malformed) {
            String upToFault = new String(bytes, 0, in.position(), charset) + "?";
            throw new Malformed((int) upToFault.lines().count(), charset, malformed);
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
