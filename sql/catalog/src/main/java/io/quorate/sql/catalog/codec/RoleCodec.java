package io.quorate.sql.catalog.codec;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.api.ScramVerifier;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoleDescriptor.Attribute;
import io.quorate.sql.catalog.RoleDescriptor.DefaultRights;
import io.quorate.sql.catalog.RoleDescriptor.Membership;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Grant;
import io.quorate.sql.catalog.part.RightsDescriptor.Kind;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Roles and rights as bytes.
public final class RoleCodec {
    /// Version 1 has no password, default rights and settings.
    private static final int ROLE_VERSION = 2;

    private static final int RIGHTS_VERSION = 1;

    private RoleCodec() {}

    public static ByteSlice write(RoleDescriptor role) {
        ByteWriter out = new ByteWriter(48);
        out.putByte(ROLE_VERSION);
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
        ScramVerifier password = role.password();
        out.putString(password == null ? "" : password.text());
        DescriptorCodec.writeList(
                role.defaultRights(),
                out,
                (each, to) -> {
                    to.putVarLong(each.oid());
                    to.putVarLong(each.database());
                    to.putVarLong(each.namespace());
                    to.putByte(each.kind().ordinal());
                    writeGrants(each.grants(), to);
                });
        out.putVarInt(role.settings().size());
        role.settings()
                .forEach((database, values) -> {
                    out.putVarLong(database);
                    out.putVarInt(values.size());
                    values.forEach((name, value) -> {
                        out.putString(name);
                        out.putString(value);
                    });
                });
        return out.toSlice();
    }

    public static RoleDescriptor readRole(ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        int version = readVersion(in, ROLE_VERSION);
        RoleDescriptor role =
                RoleDescriptor.of(in.getVarLong(), in.getString(), Set.of())
                        .withOptions(
                                set(Attribute.class, in.getVarInt()),
                                in.getInt(),
                                in.getBoolean() ? in.getString() : null)
                        .withMemberships(
                                DescriptorCodec.readList(
                                        in,
                                        each ->
                                                new Membership(
                                                        each.getVarLong(), each.getBoolean())));
        if (version == 1) {
            return role;
        }
        role =
                role.withPassword(readPassword(in))
                        .withDefaultRights(DescriptorCodec.readList(in, RoleCodec::readDefaults));
        for (int databases = in.getCount(); databases > 0; databases--) {
            long database = in.getVarLong();
            Map<String, String> values = new LinkedHashMap<>();
            for (int left = in.getCount(); left > 0; left--) {
                values.put(in.getString(), in.getString());
            }
            role = role.withSettings(database, values);
        }
        return role;
    }

    private static @Nullable ScramVerifier readPassword(ByteReader in) {
        String text = in.getString();
        ScramVerifier password = ScramVerifier.parse(text);
        if (password == null && !text.isEmpty()) {
            throw new CorruptBytes("a role's password is no SCRAM verifier");
        }
        return password;
    }

    private static DefaultRights readDefaults(ByteReader in) {
        return new DefaultRights(
                in.getVarLong(),
                in.getVarLong(),
                in.getVarLong(),
                Kind.values()[in.getByte()],
                readGrants(in));
    }

    public static ByteSlice write(RightsDescriptor rights) {
        ByteWriter out = new ByteWriter(32);
        out.putByte(RIGHTS_VERSION);
        out.putVarLong(rights.object());
        out.putVarLong(rights.owner());
        List<Grant> grants = rights.grants();
        out.putBoolean(grants != null);
        if (grants != null) {
            writeGrants(grants, out);
        }
        return out.toSlice();
    }

    public static RightsDescriptor readRights(ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        readVersion(in, RIGHTS_VERSION);
        return new RightsDescriptor(
                in.getVarLong(), in.getVarLong(), in.getBoolean() ? readGrants(in) : null);
    }

    private static void writeGrants(List<Grant> grants, ByteWriter out) {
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

    private static List<Grant> readGrants(ByteReader in) {
        return DescriptorCodec.readList(
                in,
                each ->
                        new Grant(
                                each.getVarLong(),
                                each.getVarLong(),
                                each.getVarInt(),
                                set(Right.class, each.getVarInt()),
                                set(Right.class, each.getVarInt())));
    }

    private static int readVersion(ByteReader in, int newest) {
        int version = in.getByte();
        if (version < 1 || version > newest) {
            throw new CorruptBytes(
                    "a role or its rights in version "
                            + version
                            + ", this release reads up to "
                            + newest);
        }
        return version;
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
