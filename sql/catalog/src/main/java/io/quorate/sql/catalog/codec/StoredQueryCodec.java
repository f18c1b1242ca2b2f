package io.quorate.sql.catalog.codec;

import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.catalog.part.StoredQuery.Source;
import io.quorate.sql.catalog.part.StoredQuery.SourceColumn;
import java.util.List;

/// A [StoredQuery] as part of its descriptor's bytes.
final class StoredQueryCodec {
    private StoredQueryCodec() {}

    static void write(StoredQuery query, ByteWriter out) {
        out.putString(query.sql());
        DescriptorCodec.writeList(query.searchPath(), out, (name, to) -> to.putString(name));
        DescriptorCodec.writeList(query.sources(), out, StoredQueryCodec::writeSource);
    }

    static StoredQuery read(ByteReader in, int version) {
        String sql = DescriptorCodec.expression(in.getString(), version);
        List<String> searchPath = DescriptorCodec.readList(in, ByteReader::getString);
        List<Source> sources =
                version < DescriptorCodec.BOUND_SINCE
                        ? List.of()
                        : DescriptorCodec.readList(in, StoredQueryCodec::readSource);
        return new StoredQuery(sql, sources, searchPath);
    }

    private static void writeSource(Source source, ByteWriter out) {
        out.putVarLong(source.oid());
        out.putString(source.schema());
        out.putString(source.name());
        DescriptorCodec.writeList(
                source.columns(),
                out,
                (column, to) -> {
                    to.putVarInt(column.id());
                    to.putString(column.name());
                    to.putBoolean(column.used());
                });
    }

    private static Source readSource(ByteReader in) {
        return new Source(
                in.getVarLong(),
                in.getString(),
                in.getString(),
                DescriptorCodec.readList(
                        in,
                        each ->
                                new SourceColumn(
                                        each.getVarInt(), each.getString(), each.getBoolean())));
    }
}
