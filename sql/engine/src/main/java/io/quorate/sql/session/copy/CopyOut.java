package io.quorate.sql.session.copy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.env.Cancellation;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.api.CopyOutSource;
import io.quorate.sql.exec.spill.RowSource;
import io.quorate.sql.session.state.SessionScope;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.encoding.TypeBinary;
import io.quorate.sql.type.encoding.TypeText;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// COPY TO STDOUT.
final class CopyOut implements CopyOutSource {
    private final List<OutputColumn> columns;
    private final CopyOptions options;
    private final CopyEncoder encoder;
    private final RowSource source;
    private final SessionFormat format;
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
        encoder = new CopyEncoder(options, columns.stream().map(OutputColumn::name).toList());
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
    public @Nullable ByteSlice next() {
        if (headerDue) {
            headerDue = false;
            return options.binary() ? BinaryCopyEncoder.header() : encoder.header();
        }
        @Nullable Object[] row = source.next();
        if (row != null) {
            rows++;
            Cancellation.step();
            return options.binary() ? binary(row) : text(row);
        }
        source.close();
        if (endDue) {
            endDue = false;
            return BinaryCopyEncoder.end();
        }
        return null;
    }

    private ByteSlice text(@Nullable Object[] row) {
        @Nullable String[] fields = new String[row.length];
        long bytes = 0;
        for (int i = 0; i < row.length; i++) {
            Object value = row[i];
            fields[i] =
                    value == null ? null : TypeText.encode(columns.get(i).type(), value, format);
            bytes += ValueSize.estimate(fields[i]);
            CopyRowSize.count(bytes);
        }
        return encoder.row(fields);
    }

    private ByteSlice binary(@Nullable Object[] row) {
        @Nullable ByteSlice[] fields = new ByteSlice[row.length];
        long bytes = 0;
        for (int i = 0; i < row.length; i++) {
            Object value = row[i];
            if (value != null) {
                ByteWriter out = new ByteWriter(16);
                CopyRowSize.count(bytes + ValueSize.estimate(value));
                TypeBinary.encode(columns.get(i).type(), value, out, format);
                fields[i] = out.toSlice();
                bytes += out.length();
                CopyRowSize.count(bytes);
            }
        }
        return BinaryCopyEncoder.row(fields);
    }

    @Override
    public String tag() {
        return "COPY " + rows;
    }
}
