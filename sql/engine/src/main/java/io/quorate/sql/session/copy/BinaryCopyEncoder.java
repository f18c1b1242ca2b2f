package io.quorate.sql.session.copy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;

/// The two ends of PostgreSQL's binary format: a signature, flags and the length of an extension, then
/// for each row the number of its fields and each with its length, -1 for NULL, and -1 at the end.
public final class BinaryCopyEncoder {
    static final ByteSlice SIGNATURE =
            ByteSlice.of('P', 'G', 'C', 'O', 'P', 'Y', '\n', 0xff, '\r', '\n', 0);

    static final int END = -1;

    private BinaryCopyEncoder() {}

    public static ByteSlice header() {
        ByteWriter out = new ByteWriter(32);
        out.putRaw(SIGNATURE);
        out.putInt(0);
        out.putInt(0);
        return out.toSlice();
    }

    public static ByteSlice end() {
        ByteWriter out = new ByteWriter(2);
        out.putShort(END);
        return out.toSlice();
    }
}
