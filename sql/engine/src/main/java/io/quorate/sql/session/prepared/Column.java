package io.quorate.sql.session.prepared;

import io.quorate.common.codec.ByteWriter;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.api.ResultColumn;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.encoding.TypeBinary;
import io.quorate.sql.type.encoding.TypeText;
import java.nio.charset.StandardCharsets;

/// A result column, written in the session's format.
final class Column implements ResultColumn {
    /// So much output is counted by the connection.
    private static final int BUFFERED_BYTES = 64 << 10;

    private final SessionScope session;
    private final OutputColumn column;

    Column(SessionScope session, OutputColumn column) {
        this.session = session;
        this.column = column;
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
        switch (type().kind()) {
            case INT2, INT4, INT8 -> out.putDecimal((Long) value);
            default -> {
                count(ValueSize.estimate(value), out);
                byte[] text =
                        TypeText.encode(type(), value, session.format())
                                .getBytes(StandardCharsets.UTF_8);
                count(text.length, out);
                out.putRaw(text);
            }
        }
    }

    @Override
    public void writeBinary(Object value, ByteWriter out) {
        count(ValueSize.estimate(value), out);
        TypeBinary.encode(type(), value, out, session.format());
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
