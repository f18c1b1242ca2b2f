package io.quorate.sql.catalog.codec;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.part.DatabaseLocale;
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

            out.putVarLong(collation.oid());
            writeLocale(collation.locale(), out);
        }
    }

    static Flagged readFlagged(ByteReader in) {
        int value = in.getByte();
        if ((value & FOLLOWS) == 0) {
            return new Flagged(value, null);
        }
        long oid = in.getVarLong();

        return new Flagged(value & ~FOLLOWS, new Collation(oid, readLocale(in)));
    }

    static void writeField(TypeDescriptor.FieldCollation field, ByteWriter out) {
        out.putVarInt(field.number());
        out.putVarLong(field.collation().oid());
        writeLocale(field.collation().locale(), out);
    }

    static TypeDescriptor.FieldCollation readField(ByteReader in) {
        return new TypeDescriptor.FieldCollation(
                in.getVarInt(), new Collation(in.getVarLong(), readLocale(in)));
    }

    static void write(DatabaseLocale locale, ByteWriter out) {
        out.putBytes(ByteSlice.utf8(locale.collate()));
        out.putBytes(ByteSlice.utf8(locale.ctype()));
        writeLocale(locale.locale(), out);
        if (locale.appliesToPaths() || locale.isExact()) {
            out.putBoolean(locale.appliesToPaths());
        }
        if (locale.isExact()) {
            out.putBoolean(true);
        }
    }

    static DatabaseLocale readDatabaseLocale(ByteReader in) {
        return new DatabaseLocale(
                in.getBytes().toUtf8(),
                in.getBytes().toUtf8(),
                readLocale(in),
                in.remaining() > 0 && in.getBoolean(),
                in.remaining() > 0 && in.getBoolean());
    }

    private static void writeLocale(@Nullable IcuLocale locale, ByteWriter out) {
        DescriptorCodec.writeOptional(
                locale == null ? null : ByteSlice.utf8(locale.encoded()), out);
    }

    private static @Nullable IcuLocale readLocale(ByteReader in) {
        ByteSlice encoded = DescriptorCodec.readOptional(in);
        return encoded == null ? null : IcuLocale.decode(encoded.toUtf8());
    }
}
