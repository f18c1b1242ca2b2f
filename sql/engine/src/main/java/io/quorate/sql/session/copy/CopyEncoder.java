package io.quorate.sql.session.copy;

import io.quorate.common.bytes.ByteSearch;
import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.PiecedBytes;
import io.quorate.common.memory.StatementMemory;
import io.quorate.sql.algebra.OutputColumn;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.ValueSize;
import io.quorate.sql.type.encoding.TextPieces;
import io.quorate.sql.type.encoding.TypeText;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes rows as lines. Each value is printed into the line, and rewritten only if it needs escapes or quotes.
/// All lines share one buffer. In text format and UTF-8, large values stay out of it, and are printed
/// while the line is sent.
final class CopyEncoder {
    private static final byte[] END_MARKER = {'\\', '.'};

    private final CopyOptions options;
    private final List<OutputColumn> columns;
    private final SessionFormat format;
    private final byte[] nullText;
    private final boolean[] forceQuote;
    private final boolean[] mayNeedEscapes;
    private final ByteWriter line = new ByteWriter(256);
    private final PiecedBytes message = new PiecedBytes(line);

    CopyEncoder(CopyOptions options, List<OutputColumn> columns, SessionFormat format) {
        this.options = options;
        this.columns = columns;
        this.format = format;
        nullText = options.nullText().getBytes(StandardCharsets.UTF_8);
        forceQuote = new boolean[columns.size()];
        mayNeedEscapes = new boolean[columns.size()];
        for (int i = 0; i < forceQuote.length; i++) {
            forceQuote[i] = options.quotes(columns.get(i).name());
            mayNeedEscapes[i] =
                    options.delimiter() != '\t' || !isPlain(columns.get(i).type(), format);
        }
    }

    /// Whether no value of the type prints a backslash or a control character.
    private static boolean isPlain(SqlType type, SessionFormat format) {
        return switch (type.kind()) {
            case BOOL, INT2, INT4, INT8, FLOAT4, FLOAT8, NUMERIC, UUID, DATE, TIMESTAMP -> true;
            case TIMESTAMPTZ -> format.dateStyle() == SessionFormat.DateStyle.ISO;
            default -> false;
        };
    }

    /// The line with the columns' names.
    PiecedBytes header() {
        return line(columns.stream().map(OutputColumn::name).toArray(), true);
    }

    PiecedBytes row(@Nullable Object[] values) {
        return line(values, false);
    }

    /// Lets go of the last row's large values, before the next row is read.
    void forgetRow() {
        message.clear();
    }

    private PiecedBytes line(@Nullable Object[] values, boolean isHeader) {
        message.clear();
        for (int i = 0; i < values.length; i++) {
            if (i > 0) {
                line.putByte(options.delimiter());
            }
            Object value = values[i];
            if (value == null) {
                line.putRaw(nullText);
                continue;
            }
            if (!isHeader && isDeferred(value)) {
                SqlType type = columns.get(i).type();
                message.defer(sink -> printEscaped(type, value, sink));
                continue;
            }
            int start = line.length();
            if (value instanceof String text) {
                CopyRowSize.countEncoded((long) start + text.length());
            }
            TypeText.write(isHeader ? SqlType.TEXT : columns.get(i).type(), value, format, line);
            CopyRowSize.countEncoded(line.length());
            if (!options.csv()) {
                if (isHeader || mayNeedEscapes[i]) {
                    escape(line, start);
                }
            } else if ((!isHeader && forceQuote[i]) || needsQuotes(start)) {
                quote(start);
            }
        }
        line.putByte('\n');
        options.encoding().convertTail(line, 0);
        return message;
    }

    private boolean isDeferred(Object value) {
        long bytes = ValueSize.estimate(value);
        return bytes >= StatementMemory.LARGE_BYTES
                && !message.hasRoomFor(bytes)
                && !options.csv()
                && options.encoding().isUtf8();
    }

    private void printEscaped(SqlType type, Object value, Consumer<ByteSlice> sink) {
        ByteWriter escaped = new ByteWriter();
        TextPieces.print(
                type,
                value,
                format,
                piece -> {
                    escaped.clear();
                    escaped.putRaw(piece);
                    escape(escaped, 0);
                    sink.accept(ByteSlice.wrap(escaped.backingArray(), 0, escaped.length()));
                });
    }

    private void escape(ByteWriter out, int start) {
        char delimiter = options.delimiter();
        int first = ByteSearch.controlOr('\\', delimiter, out.backingArray(), start, out.length());
        if (first == out.length()) {
            return;
        }
        byte[] rest = takeFrom(out, first);
        for (int at = 0; at < rest.length; ) {
            int named = "\b\f\n\r\t\013\\".indexOf(rest[at]);
            if (named >= 0 || rest[at] == delimiter) {
                out.putByte('\\');
            }
            out.putByte(named >= 0 ? "bfnrtv\\".charAt(named) : rest[at]);
            int next = ByteSearch.controlOr('\\', delimiter, rest, at + 1, rest.length);
            out.putRaw(rest, at + 1, next - at - 1);
            at = next;
        }
    }

    private boolean needsQuotes(int start) {
        byte[] bytes = line.backingArray();
        int end = line.length();
        for (int at = start; at < end; at++) {
            at = ByteSearch.controlOr(options.delimiter(), options.quote(), bytes, at, end);
            if (at < end
                    && (bytes[at] == options.delimiter()
                            || bytes[at] == options.quote()
                            || bytes[at] == '\n'
                            || bytes[at] == '\r')) {
                return true;
            }
        }
        return Arrays.equals(bytes, start, end, nullText, 0, nullText.length)
                || (columns.size() == 1
                        && Arrays.equals(bytes, start, end, END_MARKER, 0, END_MARKER.length));
    }

    private void quote(int start) {
        byte[] field = takeFrom(line, start);
        line.putByte(options.quote());
        for (int at = 0; at < field.length; ) {
            if (field[at] == options.quote() || field[at] == options.escape()) {
                line.putByte(options.escape());
            }
            int next =
                    ByteSearch.controlOr(
                            options.quote(), options.escape(), field, at + 1, field.length);
            line.putRaw(field, at, next - at);
            at = next;
        }
        line.putByte(options.quote());
    }

    /// Removes the end of a buffer and returns it.
    private static byte[] takeFrom(ByteWriter out, int start) {
        byte[] end = Arrays.copyOfRange(out.backingArray(), start, out.length());
        out.truncate(start);
        return end;
    }
}
