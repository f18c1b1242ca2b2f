package io.quorate.sql.catalog.codec;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.catalog.RightsDescriptor;
import io.quorate.sql.catalog.RightsDescriptor.Grant;
import io.quorate.sql.catalog.RightsDescriptor.Right;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoleDescriptor.Attribute;
import io.quorate.sql.catalog.RoleDescriptor.Membership;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Roles and rights as bytes.
public final class RoleCodec {
    private static final int VERSION = 1;

    private RoleCodec() {}

    public static ByteSlice write(RoleDescriptor role) {
        ByteWriter out = new ByteWriter(48);
        out.putByte(VERSION);
        out.putVarLong(role.oid());
        out.putString(role.name());
        out.putVarInt(bits(role.attributes()));
        out.putInt(role.connectionLimit());
        String until = role.validUntil();
        out.putBoolean(until != null);
        if (until != null) {
            out.putString(until);
        }
        DescriptorCodec.writeList(
                role.memberships(),
                out,
                (each, to) -> {
                    to.putVarLong(each.role());
                    to.putBoolean(each.admin());
                });
        return out.toSlice();
    }

    public static RoleDescriptor readRole(ByteSlice bytes) {
        ByteReader in = open(bytes);
        return new RoleDescriptor(
                in.getVarLong(),
                in.getString(),
                set(Attribute.class, in.getVarInt()),
                in.getInt(),
                in.getBoolean() ? in.getString() : null,
                DescriptorCodec.readList(
                        in, each -> new Membership(each.getVarLong(), each.getBoolean())));
    }

    public static ByteSlice write(RightsDescriptor rights) {
        ByteWriter out = new ByteWriter(32);
        out.putByte(VERSION);
        out.putVarLong(rights.object());
        out.putVarLong(rights.owner());
        List<Grant> grants = rights.grants();
        out.putBoolean(grants != null);
        if (grants != null) {
            DescriptorCodec.writeList(
                    grants,
                    out,
                    (each, to) -> {
                        to.putVarLong(each.grantee());
                        to.putVarLong(each.grantor());
                        to.putVarInt(each.column());
                        to.putVarInt(bits(each.rights()));
                        to.putVarInt(bits(each.grantable()));
                    });
        }
        return out.toSlice();
    }

    public static RightsDescriptor readRights(ByteSlice bytes) {
        ByteReader in = open(bytes);
        long object = in.getVarLong();
        long owner = in.getVarLong();
        @Nullable List<Grant> grants =
                in.getBoolean()
                        ? DescriptorCodec.readList(
                                in,
                                each ->
                                        new Grant(
                                                each.getVarLong(),
                                                each.getVarLong(),
                                                each.getVarInt(),
                                                set(Right.class, each.getVarInt()),
                                                set(Right.class, each.getVarInt())))
                        : null;
        return new RightsDescriptor(object, owner, grants);
    }

    private static ByteReader open(ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("a role of version " + version + ", this release reads 1");
        }
        return in;
    }

    private static int bits(Set<? extends Enum<?>> set) {
        int bits = 0;
        for (Enum<?> each : set) {
            bits |= 1 << each.ordinal();
        }
        return bits;
    }

    private static <E extends Enum<E>> Set<E> set(Class<E> type, int bits) {
        EnumSet<E> set = EnumSet.noneOf(type);
        for (E each : type.getEnumConstants()) {
            if ((bits & 1 << each.ordinal()) != 0) {
                set.add(each);
            }
        }
        return set;
    }
}
