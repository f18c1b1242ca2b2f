package io.quorate.sql.catalog.codec;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.api.ScramVerifier;
import io.quorate.sql.catalog.RemovedSettings;
import io.quorate.sql.catalog.RoleDescriptor;
import io.quorate.sql.catalog.RoleDescriptor.Attribute;
import io.quorate.sql.catalog.RoleDescriptor.DefaultRights;
import io.quorate.sql.catalog.RoleDescriptor.Membership;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Grant;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Roles and rights as bytes.
public final class RoleCodec {
    /// Version 1 has no password, default rights and settings.
    private static final int ROLE_VERSION = 2;

    /// Written only for a role whose memberships have options.
    private static final int OPTIONS_VERSION = 3;

    private static final int RIGHTS_VERSION = 1;

    private static final Codec<Set<Attribute>> ATTRIBUTES = PartCodecs.bits(Attribute.class);
    private static final Codec<List<Membership>> MEMBERSHIPS = Codecs.list(Membership.class);
    private static final Codec<List<Membership>> PLAIN_MEMBERSHIPS =
            Codecs.list(
                    Codecs.record(Membership.class)
                            .without("inherit", null)
                            .without("maySet", true)
                            .without("grantor", RoleDescriptor.SUPERUSER));
    private static final Codec<List<Grant>> GRANTS =
            Codecs.list(
                    Codecs.record(Grant.class)
                            .with("rights", PartCodecs.bits(Right.class))
                            .with("grantable", PartCodecs.bits(Right.class)));
    private static final Codec<List<DefaultRights>> DEFAULTS =
            Codecs.list(Codecs.record(DefaultRights.class).with("grants", GRANTS));
    static final Codec<RightsDescriptor> RIGHTS =
            Codecs.versioned(
                    RIGHTS_VERSION,
                    Codecs.record(RightsDescriptor.class).with("grants", Codecs.nullable(GRANTS)));

    private RoleCodec() {}

    public static ByteSlice write(RoleDescriptor role) {
        ByteWriter out = new ByteWriter(48);
        int version = role.hasMembershipOptions() ? OPTIONS_VERSION : ROLE_VERSION;
        out.putByte(version);
        out.putVarLong(role.oid());
        out.putString(role.name());
        ATTRIBUTES.write(role.attributes(), out);
        out.putInt(role.connectionLimit());
        String until = role.validUntil();
        out.putBoolean(until != null);
        if (until != null) {
            out.putString(until);
        }
        memberships(version).write(role.memberships(), out);
        ScramVerifier password = role.password();
        out.putString(password == null ? "" : password.text());
        DEFAULTS.write(role.defaultRights(), out);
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
        int version = readVersion(in, OPTIONS_VERSION);
        RoleDescriptor role =
                RoleDescriptor.of(in.getVarLong(), in.getString(), Set.of())
                        .withOptions(
                                ATTRIBUTES.read(in),
                                in.getInt(),
                                in.getBoolean() ? in.getString() : null)
                        .withMemberships(memberships(version).read(in));
        if (version == 1) {
            return role;
        }
        role = role.withPassword(readPassword(in)).withDefaultRights(DEFAULTS.read(in));
        for (int databases = in.getCount(); databases > 0; databases--) {
            long database = in.getVarLong();
            Map<String, String> values = new LinkedHashMap<>();
            for (int left = in.getCount(); left > 0; left--) {
                values.put(in.getString(), in.getString());
            }
            role = role.withSettings(database, RemovedSettings.dropFrom(values));
        }
        return role;
    }

    private static Codec<List<Membership>> memberships(int version) {
        return version < OPTIONS_VERSION ? PLAIN_MEMBERSHIPS : MEMBERSHIPS;
    }

    private static @Nullable ScramVerifier readPassword(ByteReader in) {
        String text = in.getString();
        ScramVerifier password = ScramVerifier.parse(text);
        if (password == null && !text.isEmpty()) {
            throw new CorruptBytes("a role's password is no SCRAM verifier");
        }
        return password;
    }

    public static ByteSlice write(RightsDescriptor rights) {
        return Codecs.encode(RIGHTS, rights);
    }

    public static RightsDescriptor readRights(ByteSlice bytes) {
        return Codecs.decode(RIGHTS, bytes);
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
}
