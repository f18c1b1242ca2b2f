package io.quorate.sql.session.copy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.PiecedBytes;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.api.CopyOutSource;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.encoding.TypeBinary;
import io.quorate.sql.type.tid.RowPositions;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// COPY TO STDOUT.
final class CopyOut implements CopyOutSource {
    private final List<OutputColumn> columns;
    private final CopyOptions options;
    private final CopyEncoder encoder;
    private final RowSource source;
    private final SessionFormat format;
    private final ByteWriter tuple = new ByteWriter();
    private boolean headerDue;
    private boolean endDue;
    private long rows;

    CopyOut(
            SessionScope session,
            List<OutputColumn> columns,
            RowSource source,
            CopyOptions options) {
        format = session.format();
        this.columns = columns;
        this.source = source;
        // Another session may restore the text, and would not know this one's positions.
        encoder = new CopyEncoder(options, columns, format.withPositions(RowPositions.NONE));
        this.options = options;
        headerDue = options.header() || options.binary();
        endDue = options.binary();
    }

    @Override
    public int columnCount() {
        return columns.size();
    }

    @Override
    public boolean binary() {
        return options.binary();
    }

    @Override
    public boolean nextWhile(Predicate<PiecedBytes> sink) {
        for (PiecedBytes piece = encodeNext(); piece != null; piece = encodeNext()) {
            if (!sink.test(piece)) {
                return true;
            }
        }
        return false;
    }

    private @Nullable PiecedBytes encodeNext() {
        if (headerDue) {
            headerDue = false;
            return options.binary() ? buffered(BinaryCopyEncoder.header()) : encoder.header();
        }
        encoder.forgetRow();
        @Nullable Object[] row = source.next();
        if (row != null) {
            rows++;
            Cancellation.step();
            return options.binary() ? binary(row) : encoder.row(row);
        }
        source.close();
        if (endDue) {
            endDue = false;
            return buffered(BinaryCopyEncoder.end());
        }
        return null;
    }

    private PiecedBytes buffered(ByteSlice piece) {
        tuple.clear();
        tuple.putRaw(piece);
        return new PiecedBytes(tuple);
    }

    private PiecedBytes binary(@Nullable Object[] row) {
        tuple.clear();
        tuple.putShort(row.length);
        for (int i = 0; i < row.length; i++) {
            CopyRowSize.count(tuple.length() + ValueSize.estimate(row[i]));
            TypeBinary.encodeField(columns.get(i).type(), row[i], tuple, format);
        }
        CopyRowSize.count(tuple.length());
        return new PiecedBytes(tuple);
    }

    @Override
    public String tag() {
        return "COPY " + rows;
    }
}
