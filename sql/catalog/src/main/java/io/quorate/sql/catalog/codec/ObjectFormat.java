package io.quorate.sql.catalog.codec;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.sql.catalog.CastDescriptor;
import io.quorate.sql.catalog.CatalogKind;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.CollationDescriptor;
import io.quorate.sql.catalog.ExtensionPackage;
import io.quorate.sql.catalog.OperatorDescriptor;
import io.quorate.sql.catalog.Subscription;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The stored form of a [CatalogKind]: the prefix of its keys, which the oid follows, and the codec of its values.
///
/// @param reader returns null for the row that marks an initial database as dropped
public record ObjectFormat<T extends CatalogObject>(
        CatalogKind kind,
        String prefix,
        Function<ByteSlice, @Nullable T> reader,
        Function<T, ByteSlice> writer) {
    /// One for each kind that is not embedded. Other rows have most prefixes of two letters, so new kinds take `mza`, `mzb`
    /// and so on.
    public static final List<ObjectFormat<?>> ALL =
            List.of(
                    new ObjectFormat<>(
                            CatalogKind.DATABASE, "ma", DatabaseCodec::read, DatabaseCodec::write),
                    new ObjectFormat<>(
                            CatalogKind.SCHEMA,
                            "mn",
                            DescriptorCodec::readNamespace,
                            DescriptorCodec::write),
                    derived(CatalogKind.COLLATION, "mo", Codecs.of(CollationDescriptor.class)),
                    new ObjectFormat<>(
                            CatalogKind.ROLE, "mr", RoleCodec::readRole, RoleCodec::write),
                    new ObjectFormat<>(
                            CatalogKind.SEQUENCE,
                            "ms",
                            DescriptorCodec::readSequence,
                            DescriptorCodec::write),
                    new ObjectFormat<>(
                            CatalogKind.TABLE,
                            "mt",
                            DescriptorCodec::readTable,
                            DescriptorCodec::write),
                    derived(CatalogKind.ROUTINE, "mu", RoutineCodec.ROUTINE),
                    derived(CatalogKind.CAST, "mzc", Codecs.of(CastDescriptor.class)),
                    derived(
                            CatalogKind.EXTENSION_PACKAGE,
                            "mze",
                            Codecs.of(ExtensionPackage.class)),
                    derived(CatalogKind.OPERATOR, "mzo", Codecs.of(OperatorDescriptor.class)),
                    new ObjectFormat<>(
                            CatalogKind.VIEW,
                            "mw",
                            DescriptorCodec::readView,
                            DescriptorCodec::write),
                    new ObjectFormat<>(CatalogKind.TYPE, "my", TypeCodec::read, TypeCodec::write),
                    derived(CatalogKind.SUBSCRIPTION, "mzs", Codecs.of(Subscription.class)));

    /// A format whose values are a version byte and a record.
    private static <T extends CatalogObject> ObjectFormat<T> derived(
            CatalogKind kind, String prefix, Codec<T> codec) {
        return new ObjectFormat<>(
                kind,
                prefix,
                bytes -> codec.read(DescriptorCodec.open(bytes)),
                object -> Codecs.encode(Codecs.versioned(DescriptorCodec.VERSION, codec), object));
    }

    public static ObjectFormat<?> of(CatalogKind kind) {
        for (ObjectFormat<?> format : ALL) {
            if (format.kind == kind) {
                return format;
            }
        }
        throw Check.unreachable(kind + " has no ObjectFormat");
    }

    @SuppressWarnings("unchecked") // The format of a kind takes that kind's descriptors.
    public static ByteSlice encode(CatalogObject object) {
        return ((ObjectFormat<CatalogObject>) of(object.catalogKind())).writer.apply(object);
    }
}
