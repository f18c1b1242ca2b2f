package io.quorate.sql.catalog.codec;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.catalog.DatabaseDescriptor;
import io.quorate.sql.catalog.DatabaseDescriptor.Extension;
import io.quorate.sql.catalog.Replication;
import io.quorate.sql.catalog.TextSearchDescriptor;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Databases as bytes.
public final class DatabaseCodec {
    private static final int VERSION = 1;

    private DatabaseCodec() {}

    /// @param database null for the row that hides a dropped initial database
    public static ByteSlice write(@Nullable DatabaseDescriptor database) {
        ByteWriter out = new ByteWriter(64);
        out.putByte(VERSION);
        out.putBoolean(database != null);
        if (database == null) {
            return out.toSlice();
        }
        out.putVarLong(database.oid());
        out.putString(database.name());
        out.putInt(database.connectionLimit());
        out.putBoolean(database.allowsConnections());
        out.putBoolean(database.isTemplate());
        DescriptorCodec.writeList(
                List.copyOf(database.settings().entrySet()),
                out,
                (setting, to) -> {
                    to.putString(setting.getKey());
                    to.putString(setting.getValue());
                });
        DescriptorCodec.writeList(
                database.extensions(),
                out,
                (extension, to) -> {
                    to.putVarLong(extension.oid());
                    to.putString(extension.name());
                    to.putVarLong(extension.namespace());
                });
        out.putBoolean(database.hasInitialPublic());
        boolean replicates = !database.replication().equals(Replication.NONE);
        if (replicates || !database.searchConfigurations().isEmpty()) {
            DescriptorCodec.writeList(
                    database.searchConfigurations(), out, DatabaseCodec::writeConfiguration);
        }
        if (replicates) {
            ReplicationCodec.write(database.replication(), out);
        }
        return out.toSlice();
    }

    /// Null for a dropped database.
    public static @Nullable DatabaseDescriptor read(ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        int version = in.getByte();
        if (version != VERSION) {
            throw new CorruptBytes("a database of version " + version + ", this release reads 1");
        }
        if (!in.getBoolean()) {
            return null;
        }
        return new DatabaseDescriptor(
                in.getVarLong(),
                in.getString(),
                in.getInt(),
                in.getBoolean(),
                in.getBoolean(),
                readSettings(in),
                DescriptorCodec.readList(
                        in,
                        each ->
                                new Extension(
                                        each.getVarLong(), each.getString(), each.getVarLong())),
                in.getBoolean(),
                in.remaining() == 0
                        ? List.of()
                        : DescriptorCodec.readList(in, DatabaseCodec::readConfiguration),
                in.remaining() == 0 ? Replication.NONE : ReplicationCodec.read(in));
    }

    private static void writeConfiguration(TextSearchDescriptor configuration, ByteWriter out) {
        out.putVarLong(configuration.oid());
        out.putString(configuration.name());
        out.putVarLong(configuration.namespace());
        out.putVarLong(configuration.owner());
        DescriptorCodec.writeList(
                configuration.mappings(),
                out,
                (mapping, to) -> {
                    to.putByte(mapping.tokenType());
                    DescriptorCodec.writeList(
                            mapping.dictionaries(), to, (oid, into) -> into.putVarLong(oid));
                });
    }

    private static TextSearchDescriptor readConfiguration(ByteReader in) {
        return new TextSearchDescriptor(
                in.getVarLong(),
                in.getString(),
                in.getVarLong(),
                in.getVarLong(),
                DescriptorCodec.readList(
                        in,
                        each ->
                                new TextSearchDescriptor.Mapping(
                                        each.getByte(),
                                        DescriptorCodec.readList(each, ByteReader::getVarLong))));
    }

    private static Map<String, String> readSettings(ByteReader in) {
        Map<String, String> settings = new LinkedHashMap<>();
        DescriptorCodec.readList(in, each -> Map.entry(each.getString(), each.getString()))
                .forEach(setting -> settings.put(setting.getKey(), setting.getValue()));
        return settings;
    }
}
