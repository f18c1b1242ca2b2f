package io.quorate.sql.feed.output;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.PiecedBytes;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.feed.log.Entry;
import io.quorate.sql.feed.log.Layout;
import io.quorate.sql.feed.log.LoggedTransaction;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.Types;
import io.quorate.sql.type.datetime.DateTimes;
import io.quorate.sql.type.encoding.TextPieces;
import io.quorate.sql.type.encoding.TypeBinary;
import io.quorate.sql.type.encoding.ValueEncoding;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The messages of PostgreSQL's logical replication protocol.
final class Messages {
    private Messages() {}

    static PiecedBytes begin(LoggedTransaction transaction) {
        ByteWriter out = start('B');
        out.putLong(transaction.commitLsn());
        out.putLong(DateTimes.fromWallMillis(transaction.commit().millis()));
        out.putInt((int) Types.xid(transaction.id().value()));
        return new PiecedBytes(out);
    }

    static PiecedBytes commit(LoggedTransaction transaction) {
        ByteWriter out = start('C');
        out.putByte(0);
        out.putLong(transaction.commitLsn());
        out.putLong(transaction.endLsn());
        out.putLong(DateTimes.fromWallMillis(transaction.commit().millis()));
        return new PiecedBytes(out);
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
    /// @param unchanged the positions in `newRow` whose values are not sent
    /// @param format null for binary values
    static PiecedBytes row(
            char kind,
            OutputTable table,
            @Nullable List<@Nullable ByteSlice> oldRow,
            @Nullable List<@Nullable ByteSlice> newRow,
            BitSet unchanged,
            @Nullable SessionFormat format) {
        ByteWriter out = start(kind);
        PiecedBytes message = new PiecedBytes(out);
        out.putInt((int) table.oid());
        if (oldRow != null) {
            out.putByte(table.hasFullIdentity() ? 'O' : 'K');
            tuple(table.columns(), oldRow, new BitSet(0), format, message);
        }
        if (newRow != null) {
            out.putByte('N');
            tuple(table.columns(), newRow, unchanged, format, message);
        }
        return message;
    }

    private static void tuple(
            List<Layout.Column> columns,
            List<@Nullable ByteSlice> row,
            BitSet unchanged,
            @Nullable SessionFormat format,
            PiecedBytes message) {
        ByteWriter out = message.buffer();
        out.putShort(columns.size());
        for (Layout.Column column : columns) {
            ByteSlice value = row.get(column.source());
            SqlType type = column.storedAs();
            if (unchanged.get(column.source())) {
                out.putByte('u');
            } else if (value == null) {
                out.putByte('n');
            } else {
                out.putByte(type != null && format == null ? 'b' : 't');
                field(value.length(), sink -> print(type, value, format, sink), message);
            }
        }
    }

    /// Appends a value behind its length.
    private static void field(int loggedBytes, PiecedBytes.Printer printer, PiecedBytes message) {
        ByteWriter out = message.buffer();
        int lengthAt = out.length();
        out.putInt(0);
        if (message.hasRoomFor(loggedBytes)) {
            printer.printTo(out::putRaw);
            out.setInt(lengthAt, out.length() - lengthAt - Integer.BYTES);
        } else {
            out.setInt(lengthAt, message.defer(printer));
        }
    }

    private static void print(
            @Nullable SqlType type,
            ByteSlice logged,
            @Nullable SessionFormat format,
            Consumer<ByteSlice> sink) {
        if (type == null
                || (format == null ? TextPieces.isPlain(type) : TextPieces.isStoredAsText(type))) {
            sink.accept(logged);
        } else if (format == null) {
            ByteWriter binary = new ByteWriter();
            TypeBinary.encode(type, ValueEncoding.decode(type, logged), binary);
            sink.accept(binary.intoSlice());
        } else {
            TextPieces.print(type, ValueEncoding.decode(type, logged), format, sink);
        }
    }

    static PiecedBytes truncate(Entry.Truncate truncate, List<OutputTable> tables) {
        ByteWriter out = start('T');
        out.putInt(tables.size());
        out.putByte((truncate.cascades() ? 1 : 0) | (truncate.restartsIdentity() ? 2 : 0));
        tables.forEach(table -> out.putInt((int) table.oid()));
        return new PiecedBytes(out);
    }

    static PiecedBytes logical(Entry.Message message, long lsn) {
        ByteWriter out = start('M');
        out.putBoolean(message.isTransactional());
        out.putLong(lsn);
        string(message.prefix(), out);
        PiecedBytes whole = new PiecedBytes(out);
        field(message.content().length(), sink -> sink.accept(message.content()), whole);
        return whole;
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
