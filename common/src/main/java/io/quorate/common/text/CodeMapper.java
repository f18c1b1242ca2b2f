package io.quorate.common.text;

import io.quorate.common.bytes.ByteSlice;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CharsetEncoder;

/// Maps single characters outside ASCII by a charset of the JDK and its [Corrections]. For one
/// thread.
final class CodeMapper {
    static final int UNMAPPED = -1;

    private final CharsetDecoder decoder;
    private final CharsetEncoder encoder;
    private final Corrections corrections;
    private final boolean hasPrivateUse;
    private final ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES);
    private final CharBuffer chars = CharBuffer.allocate(2);

    /// @param hasPrivateUse whether the codes that the JDK maps to private use are assigned
    CodeMapper(Charset charset, Corrections corrections, boolean hasPrivateUse) {
        decoder = charset.newDecoder();
        encoder = charset.newEncoder();
        this.corrections = corrections;
        this.hasPrivateUse = hasPrivateUse;
    }

    /// Returns the code point of a code, or [#UNMAPPED].
    int characterOf(int code) {
        Integer corrected = corrections.characters().get(code);
        if (corrected != null) {
            return corrected;
        }
        bytes.clear().putInt(code).position(Integer.BYTES - lengthOf(code));
        if (corrections.isUnassigned().test(code)
                || decoder.reset().decode(bytes, chars.clear(), true).isError()) {
            return UNMAPPED;
        }
        int character = Character.codePointAt(chars.flip(), 0);
        boolean isAssigned = hasPrivateUse || Character.getType(character) != Character.PRIVATE_USE;
        return isAssigned && Character.charCount(character) == chars.length()
                ? character
                : UNMAPPED;
    }

    /// Returns the code of a code point, or [#UNMAPPED]. The JDK writes some characters as similar
    /// ones, so its code counts only if it reads back as the same character.
    int codeOf(int character) {
        Integer corrected = corrections.codes().get(character);
        if (corrected != null) {
            return corrected;
        }
        chars.clear().limit(Character.toChars(character, chars.array(), 0));
        if (encoder.reset().encode(chars, bytes.clear(), true).isError()) {
            return UNMAPPED;
        }
        int code = codeOf(ByteSlice.wrap(bytes.array(), 0, bytes.position()));
        return characterOf(code) == character ? code : UNMAPPED;
    }

    static int codeOf(ByteSlice character) {
        int code = 0;
        for (int i = 0; i < character.length(); i++) {
            code = (code << Byte.SIZE) | (character.get(i) & 0xff);
        }
        return code;
    }

    /// Returns how many bytes a code has.
    static int lengthOf(int code) {
        return Integer.BYTES - Integer.numberOfLeadingZeros(code) / Byte.SIZE;
    }
}
