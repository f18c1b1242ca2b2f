package io.quorate.sql.catalog.codec;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.catalog.part.IndexAttribute;
import io.quorate.sql.catalog.part.IndexAttribute.ColumnClass;
import java.util.List;

/// An index attribute as a tag and its fields. An unknown tag is an error: no attribute is safe to ignore.
final class IndexAttributeCodec {
    private static final int INVERTED = 1;
    private static final int EXCLUSION = 2;
    private static final int ICU_VERSION = 3;
    private static final int UNICODE_CLASSES = 4;

    private IndexAttributeCodec() {}

    static void write(IndexAttribute attribute, ByteWriter out) {
        switch (attribute) {
            case IndexAttribute.UnicodeClasses _ -> out.putByte(UNICODE_CLASSES);
            case IndexAttribute.IcuVersion icu -> {
                out.putByte(ICU_VERSION);
                out.putString(icu.version());
            }
            case IndexAttribute.Inverted inverted -> {
                out.putByte(INVERTED);
                out.putString(inverted.method());
                DescriptorCodec.writeList(inverted.classes(), out, IndexAttributeCodec::writeClass);
                writeStrings(inverted.options(), out);
            }
            case IndexAttribute.Exclusion exclusion -> {
                out.putByte(EXCLUSION);
                out.putBoolean(exclusion.isGist());
                out.putVarInt(exclusion.equalities());
                DescriptorCodec.writeList(
                        exclusion.declared(), out, (each, to) -> to.putVarInt(each));
            }
        }
    }

    static IndexAttribute read(ByteReader in) {
        int tag = in.getByte();
        return switch (tag) {
            case INVERTED ->
                    new IndexAttribute.Inverted(
                            in.getString(),
                            DescriptorCodec.readList(in, IndexAttributeCodec::readClass),
                            readStrings(in));
            case UNICODE_CLASSES -> new IndexAttribute.UnicodeClasses();
            case ICU_VERSION -> new IndexAttribute.IcuVersion(in.getString());
            case EXCLUSION ->
                    new IndexAttribute.Exclusion(
                            in.getBoolean(),
                            in.getVarInt(),
                            DescriptorCodec.readList(in, ByteReader::getVarInt));
            default -> throw new CorruptBytes("index attribute " + tag);
        };
    }

    private static void writeClass(ColumnClass columnClass, ByteWriter out) {
        out.putString(columnClass.name());
        writeStrings(columnClass.options(), out);
    }

    private static ColumnClass readClass(ByteReader in) {
        return new ColumnClass(in.getString(), readStrings(in));
    }

    private static void writeStrings(List<String> strings, ByteWriter out) {
        DescriptorCodec.writeList(strings, out, (each, to) -> to.putString(each));
    }

    private static List<String> readStrings(ByteReader in) {
        return DescriptorCodec.readList(in, ByteReader::getString);
    }
}
