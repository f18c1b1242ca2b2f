package io.quorate.sql.catalog.codec;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.catalog.Publication;
import io.quorate.sql.catalog.Replication;
import java.util.List;
import java.util.stream.Stream;

/// Publications and replica identities as bytes, inside their database's descriptor.
final class ReplicationCodec {
    private ReplicationCodec() {}

    static void write(Replication replication, ByteWriter out) {
        out.putByte(replication.capture().ordinal());
        DescriptorCodec.writeList(
                replication.publications(), out, ReplicationCodec::writePublication);
        DescriptorCodec.writeList(
                replication.identities(),
                out,
                (identity, to) -> {
                    to.putVarLong(identity.relationOid());
                    to.putByte(identity.kind());
                    to.putVarLong(identity.index());
                });
    }

    static Replication read(ByteReader in) {
        int capture = in.getByte();
        if (capture >= Replication.Capture.values().length) {
            throw new CorruptBytes("a capture state of " + capture);
        }
        return new Replication(
                Replication.Capture.values()[capture],
                DescriptorCodec.readList(in, ReplicationCodec::readPublication),
                DescriptorCodec.readList(
                        in,
                        each ->
                                new Replication.Identity(
                                        each.getVarLong(),
                                        (char) each.getByte(),
                                        each.getVarLong())));
    }

    private static void writePublication(Publication publication, ByteWriter out) {
        out.putVarLong(publication.oid());
        out.putString(publication.name());
        out.putVarLong(publication.owner());
        out.putBoolean(publication.isForAllTables());
        out.putByte(publication.actionBits());
        out.putBoolean(publication.isViaRoot());
        DescriptorCodec.writeList(publication.tables(), out, ReplicationCodec::writeMember);
        DescriptorCodec.writeList(
                publication.schemas(),
                out,
                (member, to) -> {
                    to.putVarLong(member.oid());
                    to.putVarLong(member.namespace());
                });
    }

    private static Publication readPublication(ByteReader in) {
        return new Publication(
                in.getVarLong(),
                in.getString(),
                in.getVarLong(),
                in.getBoolean(),
                actionsOf(in.getByte()),
                in.getBoolean(),
                DescriptorCodec.readList(in, ReplicationCodec::readMember),
                DescriptorCodec.readList(
                        in,
                        each ->
                                new Publication.SchemaMember(
                                        each.getVarLong(), each.getVarLong())));
    }

    private static List<Publication.Action> actionsOf(int bits) {
        return Stream.of(Publication.Action.values())
                .filter(action -> (bits & action.bit()) != 0)
                .toList();
    }

    private static void writeMember(Publication.Member member, ByteWriter out) {
        out.putVarLong(member.oid());
        out.putVarLong(member.relationOid());
        DescriptorCodec.writeList(member.columnIds(), out, (id, to) -> to.putVarInt(id));
        String filter = member.expressionSql();
        out.putBoolean(filter != null);
        if (filter != null) {
            out.putString(filter);
        }
        DescriptorCodec.writeList(member.filterColumnIds(), out, (id, to) -> to.putVarInt(id));
    }

    private static Publication.Member readMember(ByteReader in) {
        return new Publication.Member(
                in.getVarLong(),
                in.getVarLong(),
                DescriptorCodec.readList(in, ByteReader::getVarInt),
                in.getBoolean() ? in.getString() : null,
                DescriptorCodec.readList(in, ByteReader::getVarInt));
    }
}
