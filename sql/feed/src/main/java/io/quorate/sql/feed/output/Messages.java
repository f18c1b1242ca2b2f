package io.quorate.sql.feed.output;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.feed.log.Entry;
import io.quorate.sql.feed.log.Layout;
import io.quorate.sql.feed.log.LoggedTransaction;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.Types;
import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.sql.type.encoding.TypeBinary;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.sql.type.encoding.ValueEncoding;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The messages of PostgreSQL's logical replication protocol.
final class Messages {
    private Messages() {}

    static ByteSlice begin(LoggedTransaction transaction) {
        ByteWriter out = start('B');
        out.putLong(transaction.commitLsn());
        out.putLong(DateTimes.fromWallMillis(transaction.commit().millis()));
        out.putInt((int) Types.xid(transaction.id().value()));
        return out.intoSlice();
    }

    static ByteSlice commit(LoggedTransaction transaction) {
        ByteWriter out = start('C');
        out.putByte(0);
        out.putLong(transaction.commitLsn());
        out.putLong(transaction.endLsn());
        out.putLong(DateTimes.fromWallMillis(transaction.commit().millis()));
        return out.intoSlice();
    }

    static ByteSlice type(int oid, Layout.TypeName name) {
        ByteWriter out = start('Y');
        out.putInt(oid);
        string(name.schema().equals(Schema.PG_CATALOG) ? "" : name.schema(), out);
        string(name.name(), out);
        return out.intoSlice();
    }

    static ByteSlice relation(Layout.Table table, List<Layout.Column> columns) {
        ByteWriter out = start('R');
        out.putInt((int) table.oid());
        string(table.schema(), out);
        string(table.name(), out);
        out.putByte(table.identity());
        out.putShort(columns.size());
        for (Layout.Column column : columns) {
            out.putBoolean(column.isKey());
            string(column.name(), out);
            out.putInt(column.typeOid());
            out.putInt(column.typmod());
        }
        return out.intoSlice();
    }

    /// Insert, Update or Delete.
    ///
    /// @param format null for binary values
    static ByteSlice row(
            char kind,
            OutputTable table,
            @Nullable List<@Nullable ByteSlice> oldRow,
            @Nullable List<@Nullable ByteSlice> newRow,
            @Nullable SessionFormat format) {
        ByteWriter out = start(kind);
        out.putInt((int) table.oid());
        if (oldRow != null) {
            out.putByte(table.hasFullIdentity() ? 'O' : 'K');
            tuple(table.columns(), oldRow, format, out);
        }
        if (newRow != null) {
            out.putByte('N');
            tuple(table.columns(), newRow, format, out);
        }
        return out.intoSlice();
    }

    private static void tuple(
            List<Layout.Column> columns,
            List<@Nullable ByteSlice> row,
            @Nullable SessionFormat format,
            ByteWriter out) {
        out.putShort(columns.size());
        for (Layout.Column column : columns) {
            ByteSlice value = row.get(column.source());
            SqlType type = column.storedAs();
            if (value == null) {
                out.putByte('n');
                continue;
            }
            out.putByte(type != null && format == null ? 'b' : 't');
            int lengthAt = out.length();
            out.putInt(0);
            if (type == null) {
                out.putRaw(value);
            } else if (format == null) {
                TypeBinary.encode(type, ValueEncoding.decode(type, value), out);
            } else {
                out.putRaw(
                        ByteSlice.utf8(
                                TypeText.encode(type, ValueEncoding.decode(type, value), format)));
            }
            out.setInt(lengthAt, out.length() - lengthAt - Integer.BYTES);
        }
    }

    static ByteSlice truncate(Entry.Truncate truncate, List<OutputTable> tables) {
        ByteWriter out = start('T');
        out.putInt(tables.size());
        out.putByte((truncate.cascades() ? 1 : 0) | (truncate.restartsIdentity() ? 2 : 0));
        tables.forEach(table -> out.putInt((int) table.oid()));
        return out.intoSlice();
    }

    static ByteSlice logical(Entry.Message message, long lsn) {
        ByteWriter out = start('M');
        out.putBoolean(message.isTransactional());
        out.putLong(lsn);
        string(message.prefix(), out);
        out.putInt(message.content().length());
        out.putRaw(message.content());
        return out.intoSlice();
    }

    private static ByteWriter start(char kind) {
        ByteWriter out = new ByteWriter();
        out.putByte(kind);
        return out;
    }

    private static void string(String text, ByteWriter out) {
        out.putRaw(ByteSlice.utf8(text));
        out.putByte(0);
    }
}
