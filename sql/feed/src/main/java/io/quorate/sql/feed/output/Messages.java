package io.quorate.sql.feed.output;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.PiecedBytes;
import io.quorate.common.text.CharacterEncoding;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.changelog.Entry;
import io.quorate.sql.changelog.Layout;
import io.quorate.sql.changelog.LoggedTransaction;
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
    private final SessionFormat format;
    private final boolean isBinary;

    /// @param format has the consumer's encoding
    /// @param isBinary whether values go in their binary form
    Messages(SessionFormat format, boolean isBinary) {
        this.format = isBinary ? SessionFormat.DEFAULT.withEncoding(format.encoding()) : format;
        this.isBinary = isBinary;
    }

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

    ByteSlice type(int oid, Layout.TypeName name) {
        ByteWriter out = start('Y');
        out.putInt(oid);
        string(name.schema().equals(Schema.PG_CATALOG) ? "" : name.schema(), out);
        string(name.name(), out);
        return out.intoSlice();
    }

    ByteSlice relation(Layout.Table table, List<Layout.Column> columns) {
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
    PiecedBytes row(
            char kind,
            OutputTable table,
            @Nullable List<@Nullable ByteSlice> oldRow,
            @Nullable List<@Nullable ByteSlice> newRow,
            BitSet unchanged) {
        ByteWriter out = start(kind);
        PiecedBytes message = new PiecedBytes(out);
        out.putInt((int) table.oid());
        if (oldRow != null) {
            out.putByte(table.hasFullIdentity() ? 'O' : 'K');
            tuple(table.columns(), oldRow, new BitSet(0), message);
        }
        if (newRow != null) {
            out.putByte('N');
            tuple(table.columns(), newRow, unchanged, message);
        }
        return message;
    }

    private void tuple(
            List<Layout.Column> columns,
            List<@Nullable ByteSlice> row,
            BitSet unchanged,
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
                out.putByte(type != null && isBinary ? 'b' : 't');
                field(value.length(), sink -> print(type, value, sink), message);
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

    private void print(@Nullable SqlType type, ByteSlice logged, Consumer<ByteSlice> sink) {
        CharacterEncoding encoding = format.encoding();
        Consumer<ByteSlice> textSink =
                encoding.isUtf8() ? sink : piece -> sink.accept(encoding.encode(piece.toUtf8()));
        if (type == null || TextPieces.isStoredAsText(type)) {
            textSink.accept(logged);
        } else if (!isBinary) {
            TextPieces.print(type, ValueEncoding.decode(type, logged), format, textSink);
        } else if (TextPieces.isPlain(type)) {
            sink.accept(logged);
        } else {
            ByteWriter binary = new ByteWriter();
            TypeBinary.encode(type, ValueEncoding.decode(type, logged), binary, format);
            sink.accept(binary.intoSlice());
        }
    }

    static PiecedBytes truncate(Entry.Truncate truncate, List<OutputTable> tables) {
        ByteWriter out = start('T');
        out.putInt(tables.size());
        out.putByte((truncate.cascades() ? 1 : 0) | (truncate.restartsIdentity() ? 2 : 0));
        tables.forEach(table -> out.putInt((int) table.oid()));
        return new PiecedBytes(out);
    }

    PiecedBytes logical(Entry.Message message, long lsn) {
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

    private void string(String text, ByteWriter out) {
        format.encoding().write(text, out);
        out.putByte(0);
    }
}
