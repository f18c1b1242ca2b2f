package io.quorate.sql.catalog.codec;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.IcuLocale;
import org.jspecify.annotations.Nullable;

/// The references of descriptors to collations, as bytes.
final class CollationCodec {
    /// Set in a byte of a column, index column or domain if a reference follows that byte.
    private static final int FOLLOWS = 0x40;

    /// A byte of another descriptor, and the reference after it.
    record Flagged(int value, @Nullable Collation collation) {}

    private CollationCodec() {}

    /// Without a collation it writes the byte alone, as older releases do.
    static void writeFlagged(int value, @Nullable Collation collation, ByteWriter out) {
        out.putByte(collation == null ? value : value | FOLLOWS);
        if (collation != null) {
            IcuLocale locale = collation.locale();
            out.putVarLong(collation.oid());
            DescriptorCodec.writeOptional(
                    locale == null ? null : ByteSlice.utf8(locale.name()), out);
        }
    }

    static Flagged readFlagged(ByteReader in) {
        int value = in.getByte();
        if ((value & FOLLOWS) == 0) {
            return new Flagged(value, null);
        }
        long oid = in.getVarLong();
        ByteSlice locale = DescriptorCodec.readOptional(in);
        return new Flagged(
                value & ~FOLLOWS,
                new Collation(oid, locale == null ? null : new IcuLocale(locale.toUtf8())));
    }
}
