package io.quorate.sql.session.prepared;

import io.quorate.common.codec.ByteWriter;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.api.ResultColumn;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.encoding.TypeBinary;
import io.quorate.sql.type.encoding.TypeText;

/// A result column, written in the session's format.
final class Column implements ResultColumn {
    /// So much output is counted by the connection.
    private static final int BUFFERED_BYTES = 64 << 10;

    private final SessionScope session;
    private final OutputColumn column;
    private final boolean dependsOnFormat;

    Column(SessionScope session, OutputColumn column) {
        this.session = session;
        this.column = column;
        dependsOnFormat = TypeText.dependsOnFormat(column.type());
    }

    @Override
    public String name() {
        return column.name();
    }

    @Override
    public int tableOid() {
        return (int) column.tableOid();
    }

    @Override
    public int columnNumber() {
        return column.columnNumber();
    }

    @Override
    public int typeOid() {
        // An undecided literal goes out as text.
        return type().oid() == SqlType.UNKNOWN.oid() ? SqlType.TEXT.oid() : type().oid();
    }

    @Override
    public int typeSize() {
        return type().oid() == SqlType.UNKNOWN.oid() ? -1 : type().lengthBytes();
    }

    @Override
    public int typeModifier() {
        return type().typmod();
    }

    @Override
    public void writeText(Object value, ByteWriter out) {
        count(ValueSize.estimate(value), out);
        TypeText.write(type(), value, format(), out);
        count(0, out);
    }

    @Override
    public void writeBinary(Object value, ByteWriter out) {
        count(ValueSize.estimate(value), out);
        boolean converts = !session.settings().clientEncoding().isUtf8();
        TypeBinary.encode(type(), value, out, converts ? session.format() : format());
    }

    private SessionFormat format() {
        return dependsOnFormat ? session.format() : SessionFormat.DEFAULT;
    }

    OutputColumn output() {
        return column;
    }

    SqlType type() {
        return column.type();
    }

    /// A row that is being sent exists as values, and in a buffer that grows by doubling.
    private static void count(long valueBytes, ByteWriter out) {
        long bytes = out.length() + valueBytes;
        if (bytes > BUFFERED_BYTES) {
            StatementMemory.need(4 * bytes);
        }
    }
}
