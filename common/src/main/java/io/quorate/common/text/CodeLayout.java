package io.quorate.common.text;

import io.quorate.common.bytes.ByteSlice;

/// Which byte sequences form a character in a family of encodings, whether it is assigned or not.
/// In every family, a first byte below 0x80 is an ASCII character. Later bytes may look like one.
enum CodeLayout {
    SINGLE_BYTE(1),
    UTF8(4),
    /// Two bytes from 0xa1 to 0xfe. PostgreSQL counts on three.
    EUC(3),
    EUC_JP(3),
    SJIS(2),
    DOUBLE_BYTE(2),
    GB18030(4);

    private final int bytesMax;

    CodeLayout(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    int bytesMax() {
        return bytesMax;
    }

    /// Returns the length of the character that begins at an index. It may reach beyond the end.
    int lengthAt(ByteSlice bytes, int at) {
        int first = bytes.get(at) & 0xff;
        if (first < 0x80) {
            return 1;
        }
        return switch (this) {
            case SINGLE_BYTE -> 1;
            case UTF8 ->
                    first < 0xc0 || first >= 0xf8 ? 1 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4;
            case EUC, DOUBLE_BYTE -> 2;
            case EUC_JP -> first == 0x8f ? 3 : 2;
            case SJIS -> isIn(first, 0xa1, 0xdf) ? 1 : 2;
            case GB18030 -> at + 1 < bytes.length() && isIn(bytes.get(at + 1), '0', '9') ? 4 : 2;
        };
    }

    /// Returns whether bytes of the [announced length][#lengthAt] are well formed. UTF-8 assigns
    /// every such sequence, so a sequence that cannot be decoded never is.
    boolean isWellFormed(ByteSlice code) {
        int first = code.get(0);
        int last = code.get(code.length() - 1);
        return switch (this) {
            case UTF8 -> false;
            case SINGLE_BYTE -> last != 0;
            // PostgreSQL reserves 0x8d 0x20 as a sequence that is invalid in all such encodings.
            case DOUBLE_BYTE -> last != 0 && !code.equals(ByteSlice.of(0x8d, 0x20));
            case EUC -> isIn(first, 0xa1, 0xfe) && isIn(last, 0xa1, 0xfe);
            case EUC_JP ->
                    first == (byte) 0x8e
                            ? isIn(last, 0xa1, 0xdf)
                            : EUC.isWellFormed(code.slice(Math.max(0, code.length() - 2)));
            case SJIS ->
                    (isIn(first, 0x81, 0x9f) || isIn(first, 0xe0, 0xfc))
                            && (isIn(last, 0x40, 0x7e) || isIn(last, 0x80, 0xfc));
            case GB18030 ->
                    isIn(first, 0x81, 0xfe)
                            && (code.length() == 4
                                    ? isIn(code.get(2), 0x81, 0xfe) && isIn(last, '0', '9')
                                    : isIn(last, 0x40, 0x7e) || isIn(last, 0x80, 0xfe));
        };
    }

    private static boolean isIn(int unit, int least, int most) {
        return (unit & 0xff) >= least && (unit & 0xff) <= most;
    }
}
