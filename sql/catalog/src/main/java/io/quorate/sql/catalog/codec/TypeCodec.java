package io.quorate.sql.catalog.codec;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.TypeDescriptor.CompositeType;
import io.quorate.sql.catalog.TypeDescriptor.DomainType;
import io.quorate.sql.catalog.TypeDescriptor.EnumType;
import io.quorate.sql.catalog.TypeDescriptor.FieldDomain;
import io.quorate.sql.catalog.TypeDescriptor.Label;
import io.quorate.sql.catalog.part.CheckDescriptor;
import io.quorate.sql.type.SqlType;
import java.util.List;

/// Users' types as bytes, in the versions of [DescriptorCodec].
public final class TypeCodec {
    private static final int ENUM = 1;
    private static final int DOMAIN = 2;
    private static final int COMPOSITE = 3;
    private static final int NESTED_DOMAIN = 4;
    private static final int COMPOSITE_OF_DOMAINS = 5;
    private static final int RANGE = 6;
    private static final int MULTIRANGE = 7;

    private static final Codec<List<Label>> LABELS = Codecs.list(Label.class);
    private static final Codec<List<FieldDomain>> FIELD_DOMAINS = Codecs.list(FieldDomain.class);

    private TypeCodec() {}

    public static ByteSlice write(TypeDescriptor type) {
        ByteWriter out = new ByteWriter(128);
        out.putByte(DescriptorCodec.VERSION);
        out.putByte(
                switch (type) {
                    case EnumType _ -> ENUM;
                    case TypeDescriptor.RangeType _ -> RANGE;
                    case TypeDescriptor.MultirangeType _ -> MULTIRANGE;
                    case TypeDescriptor.ExtensionType provided -> throw provided.unchangeable();
                    case DomainType made -> made.domain() == 0 ? DOMAIN : NESTED_DOMAIN;
                    case CompositeType made ->
                            made.domains().isEmpty() ? COMPOSITE : COMPOSITE_OF_DOMAINS;
                });
        out.putVarLong(type.oid());
        out.putVarLong(type.arrayOid());
        out.putString(type.schema());
        out.putString(type.name());
        switch (type) {
            case TypeDescriptor.ExtensionType provided -> throw provided.unchangeable();
            case EnumType made -> LABELS.write(made.labels(), out);
            case TypeDescriptor.RangeType made -> {
                DescriptorCodec.writeType(made.subtype(), out);
                out.putVarLong(made.multirangeOid());
                out.putVarLong(made.collation());
                out.putVarLong(made.difference());
            }
            case TypeDescriptor.MultirangeType made -> DescriptorCodec.writeType(made.range(), out);
            case CompositeType made -> {
                DescriptorCodec.writeList(made.fields(), out, DescriptorCodec::writeField);
                out.putVarInt(made.nextNumber());
                out.putVarLong(made.relationOid());
                if (!made.domains().isEmpty()) {
                    FIELD_DOMAINS.write(made.domains(), out);
                }
                if (!made.collations().isEmpty()) {
                    DescriptorCodec.writeList(made.collations(), out, CollationCodec::writeField);
                }
            }
            case DomainType made -> {
                DescriptorCodec.writeType(made.type(), out);
                CollationCodec.writeFlagged(made.notNull() ? 1 : 0, made.collation(), out);
                String defaultSql = made.defaultSql();
                DescriptorCodec.writeOptional(
                        defaultSql == null ? null : ByteSlice.utf8(defaultSql), out);
                DescriptorCodec.writeList(made.checks(), out, DescriptorCodec::writeCheck);
                if (made.domain() != 0) {
                    out.putVarLong(made.domain());
                }
            }
        }
        return out.toSlice();
    }

    public static TypeDescriptor read(ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        int version = DescriptorCodec.version(in);
        int kind = in.getByte();
        long oid = in.getVarLong();
        long arrayOid = in.getVarLong();
        String schema = in.getString();
        String name = in.getString();
        return switch (kind) {
            case ENUM -> new EnumType(oid, arrayOid, schema, name, LABELS.read(in));
            case RANGE ->
                    new TypeDescriptor.RangeType(
                            oid,
                            arrayOid,
                            schema,
                            name,
                            DescriptorCodec.readType(in),
                            in.getVarLong(),
                            in.getVarLong(),
                            in.getVarLong());
            case MULTIRANGE ->
                    new TypeDescriptor.MultirangeType(
                            oid, arrayOid, schema, name, DescriptorCodec.readType(in));
            case COMPOSITE, COMPOSITE_OF_DOMAINS ->
                    new CompositeType(
                            oid,
                            arrayOid,
                            schema,
                            name,
                            DescriptorCodec.readList(in, DescriptorCodec::readField),
                            in.getVarInt(),
                            in.getVarLong(),
                            kind == COMPOSITE ? List.of() : FIELD_DOMAINS.read(in),
                            in.remaining() == 0
                                    ? List.of()
                                    : DescriptorCodec.readList(in, CollationCodec::readField));
            case DOMAIN, NESTED_DOMAIN -> {
                SqlType type = DescriptorCodec.readType(in);
                CollationCodec.Flagged notNull = CollationCodec.readFlagged(in);
                ByteSlice defaultSql = DescriptorCodec.readOptional(in);
                List<CheckDescriptor> checks =
                        DescriptorCodec.readList(
                                in, each -> DescriptorCodec.readCheck(each, version));
                yield new DomainType(
                        oid,
                        arrayOid,
                        schema,
                        name,
                        type,
                        notNull.value() != 0,
                        defaultSql == null
                                ? null
                                : DescriptorCodec.expression(defaultSql.toUtf8(), version),
                        checks,
                        kind == DOMAIN ? 0 : in.getVarLong(),
                        notNull.collation());
            }
            default -> throw new CorruptBytes("a type of kind " + kind);
        };
    }
}
