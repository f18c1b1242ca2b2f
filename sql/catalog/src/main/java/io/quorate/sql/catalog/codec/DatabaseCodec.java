package io.quorate.sql.catalog.codec;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.Codec;
import io.quorate.common.codec.Codecs;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.catalog.AvailableExtension;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.DatabaseDescriptor.AlteredFunction;
import io.quorate.sql.catalog.DatabaseDescriptor.Extension;
import io.quorate.sql.catalog.Installation;
import io.quorate.sql.catalog.Replication;
import io.quorate.sql.catalog.TextSearchDescriptor;
import io.quorate.sql.catalog.copy.RecordCopy;
import io.quorate.sql.catalog.dialect.PostgresVersion;
import io.quorate.sql.catalog.dialect.ValuesVersion;
import io.quorate.sql.catalog.part.DatabaseLocale;
import io.quorate.sql.catalog.part.LaterName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Databases as bytes.
public final class DatabaseCodec {
    private static final int VERSION = 1;

    /// Of a database that has another [PostgresVersion] than the default, from cluster version 5 on.
    private static final int WITH_POSTGRES_VERSION = 2;

    /// Of a database with another [ValuesVersion] than the default, or with altered functions of
    /// extensions, from cluster version 6 on.
    private static final int EXTENDED = 3;

    /// As [#EXTENDED], of a database with [LaterName]s, from cluster version 8 on.
    private static final int WITH_LATER_NAMES = 4;

    /// As [#WITH_LATER_NAMES], of a database with a registered extension, from cluster version 8 on.
    private static final int WITH_INSTALLATIONS = 5;

    private static final Codec<List<LaterName>> LATER_NAMES = Codecs.list(LaterName.class);

    private static final Codec<Replication.Identity> IDENTITY =
            Codecs.record(Replication.Identity.class).with("kind", PartCodecs.LETTER);
    private static final Codec<Replication> REPLICATION =
            Codecs.record(Replication.class)
                    .with("publications", Codecs.list(PublicationCodec.CODEC))
                    .with("identities", Codecs.list(IDENTITY));
    private static final Codec<List<TextSearchDescriptor>> CONFIGURATIONS =
            Codecs.list(TextSearchDescriptor.class);

    private static final Codec<Extension> EXTENSION_HEAD =
            Codecs.record(Extension.class)
                    .without("members", List.of())
                    .without("altered", List.of())
                    .without("installation", null);
    private static final Codec<List<AlteredFunction>> ALTERED =
            Codecs.list(
                    Codecs.record(AlteredFunction.class)
                            .with("attributes", RoutineCodec.ATTRIBUTES));
    private static final Codec<List<Long>> MEMBERS = Codecs.list(Long.class);
    private static final Codec<Extension> EXTENSION =
            Codecs.of(DatabaseCodec::writeExtension, DatabaseCodec::readExtension);

    private static final Codec<Installation> INSTALLATION =
            Codecs.record(Installation.class).with("initialRights", Codecs.list(RoleCodec.RIGHTS));

    private static final Codec<DatabaseDescriptor> HEAD = head(EXTENSION);

    /// Here every extension has a list of members, and an optional installation.
    private static final Codec<DatabaseDescriptor> HEAD_WITH_INSTALLATIONS =
            head(
                    Codecs.record(Extension.class)
                            .without("altered", List.of())
                            .with("installation", Codecs.nullable(INSTALLATION)));

    private DatabaseCodec() {}

    /// The components that every release reads. The others follow only if they are in use.
    private static Codec<DatabaseDescriptor> head(Codec<Extension> extension) {
        return Codecs.record(DatabaseDescriptor.class)
                .with("extensions", Codecs.list(extension))
                .without("searchConfigurations", List.of())
                .without("replication", Replication.NONE)
                .without("locale", DatabaseLocale.C)
                .without("postgresVersion", PostgresVersion.DEFAULT)
                .without("valuesVersion", ValuesVersion.DEFAULT)
                .without("laterNames", List.of());
    }

    /// @param database null for the row that hides a dropped initial database
    public static ByteSlice write(@Nullable DatabaseDescriptor database) {
        ByteWriter out = new ByteWriter(64);
        boolean hasInstallations =
                database != null
                        && database.extensions().stream()
                                .anyMatch(each -> each.installation() != null);
        boolean listsLaterNames =
                hasInstallations || (database != null && !database.laterNames().isEmpty());
        boolean isExtended =
                database != null
                        && (database.valuesVersion() != ValuesVersion.DEFAULT
                                || listsLaterNames
                                || database.extensions().stream()
                                        .anyMatch(each -> !each.altered().isEmpty()));
        if (database != null && isExtended) {
            out.putByte(
                    hasInstallations
                            ? WITH_INSTALLATIONS
                            : listsLaterNames ? WITH_LATER_NAMES : EXTENDED);
            out.putByte(database.postgresVersion().major());
            out.putByte(database.valuesVersion().major());
        } else if (database == null || database.postgresVersion() == PostgresVersion.DEFAULT) {
            out.putByte(VERSION);
        } else {
            out.putByte(WITH_POSTGRES_VERSION);
            out.putByte(database.postgresVersion().major());
        }
        out.putBoolean(database != null);
        if (database == null) {
            return out.toSlice();
        }
        (hasInstallations ? HEAD_WITH_INSTALLATIONS : HEAD).write(database, out);
        if (isExtended) {
            database.extensions().forEach(each -> ALTERED.write(each.altered(), out));
        }
        if (listsLaterNames) {
            LATER_NAMES.write(database.laterNames(), out);
        }
        boolean hasLocale = !database.locale().equals(DatabaseLocale.C);
        boolean replicates = !database.replication().equals(Replication.NONE);
        if (hasLocale || replicates || !database.searchConfigurations().isEmpty()) {
            CONFIGURATIONS.write(database.searchConfigurations(), out);
        }
        if (hasLocale || replicates) {
            REPLICATION.write(database.replication(), out);
        }
        if (hasLocale) {
            CollationCodec.write(database.locale(), out);
        }
        return out.toSlice();
    }

    /// Null for a dropped database.
    public static @Nullable DatabaseDescriptor read(ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        int version = in.getByte();
        if (version < VERSION || version > WITH_INSTALLATIONS) {
            throw new CorruptBytes(
                    "a database of version " + version + ", this release reads 1 to 5");
        }
        PostgresVersion presented =
                version == VERSION ? PostgresVersion.DEFAULT : PostgresVersion.of(in.getByte());
        ValuesVersion computed =
                version >= EXTENDED ? ValuesVersion.of(in.getByte()) : ValuesVersion.DEFAULT;
        if (presented == null || computed == null) {
            throw new CorruptBytes("a database with an unknown version of PostgreSQL");
        }
        if (!in.getBoolean()) {
            return null;
        }
        DatabaseDescriptor head =
                (version == WITH_INSTALLATIONS ? HEAD_WITH_INSTALLATIONS : HEAD)
                        .read(in)
                        .with(presented)
                        .with(computed);
        if (version >= EXTENDED) {
            List<Extension> extensions = new ArrayList<>();
            head.extensions().forEach(each -> extensions.add(each.withAltered(ALTERED.read(in))));
            head = RecordCopy.of(head).set(DatabaseDescriptor::extensions).to(extensions).build();
        }
        if (version >= WITH_LATER_NAMES) {
            head = head.withLaterNames(LATER_NAMES.read(in));
        }
        return in.remaining() == 0
                ? head
                : RecordCopy.of(head)
                        .set(DatabaseDescriptor::searchConfigurations)
                        .to(CONFIGURATIONS.read(in))
                        .set(DatabaseDescriptor::replication)
                        .to(in.remaining() == 0 ? Replication.NONE : REPLICATION.read(in))
                        .set(DatabaseDescriptor::locale)
                        .to(
                                in.remaining() == 0
                                        ? DatabaseLocale.C
                                        : CollationCodec.readDatabaseLocale(in))
                        .build();
    }

    /// Members follow only for an extension with a script, which needs cluster version 5.
    private static void writeExtension(Extension extension, ByteWriter out) {
        EXTENSION_HEAD.write(extension, out);
        if (AvailableExtension.hasScript(extension.name())) {
            MEMBERS.write(extension.members(), out);
        }
    }

    private static Extension readExtension(ByteReader in) {
        Extension head = EXTENSION_HEAD.read(in);
        return AvailableExtension.hasScript(head.name())
                ? head.withMembers(MEMBERS.read(in))
                : head;
    }
}
