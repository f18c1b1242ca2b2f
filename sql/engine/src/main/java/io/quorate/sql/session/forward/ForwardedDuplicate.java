package io.quorate.sql.session.forward;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.exec.constraint.DuplicateKey;
import io.quorate.sql.row.TableRows;
import io.quorate.sql.type.SessionFormat;
import io.quorate.txn.api.DuplicateError;

/// The error for a key that a leaf inserted, should the commit find that it exists. It is decoded only then.
///
/// @param encoded the oid of the table, that of the index, and the error's detail unless the entry tells it
public record ForwardedDuplicate(ByteSlice encoded, Schema schema, SessionFormat format)
        implements DuplicateError {
    public static ByteSlice encode(DuplicateError error) {
        return switch (error) {
            case DuplicateKey key -> encode(key.rows().table(), key.index(), "");
            case DuplicateKey.OfColumns key ->
                    encode(
                            key.table(),
                            key.index(),
                            Check.present(
                                    key.of(ByteSlice.EMPTY, ByteSlice.EMPTY).detail(),
                                    "it names the key"));
            default -> throw Check.unreachable("a statement inserts only rows and index entries");
        };
    }

    private static ByteSlice encode(TableDescriptor table, IndexDescriptor index, String detail) {
        ByteWriter out = new ByteWriter(16);
        out.putVarLong(table.oid());
        out.putVarLong(index.oid());
        out.putString(detail);
        return out.intoSlice();
    }

    @Override
    public QuorateException of(ByteSlice key, ByteSlice value) {
        ByteReader in = new ByteReader(encoded);
        TableDescriptor table =
                Check.present(schema.table(in.getVarLong()), "the leaf had this schema");
        long indexOid = in.getVarLong();
        IndexDescriptor index =
                table.indexes().stream()
                        .filter(each -> each.oid() == indexOid)
                        .findFirst()
                        .orElseThrow();
        String detail = in.getString();
        return detail.isEmpty()
                ? new DuplicateKey(new TableRows(table), index, format, schema).of(key, value)
                : DuplicateKey.error(
                                table, index, new Object[table.columns().size()], format, schema)
                        .withDetail(detail);
    }
}
