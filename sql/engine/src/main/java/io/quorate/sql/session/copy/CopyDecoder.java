package io.quorate.sql.session.copy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.text.CharacterEncoding;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Cuts a stream of pieces into lines and these into fields. A line may span pieces; in csv a quoted
/// field may span lines. Pieces are converted to UTF-8 first, because in some encodings the second
/// byte of a character can look like a backslash or a delimiter.
public final class CopyDecoder implements CopyReader {
    private static final int EXCERPT_CHARACTERS = 100;
    private static final int LONG_LINE_BYTES = 1 << 20;
    private static final String END_MARKER = "\\.";
    private static final long ONES = 0x0101_0101_0101_0101L;
    private static final long HIGH_BITS = ONES << 7;

    private final CopyOptions options;
    private final String table;
    private final CopyFields fields;
    private final List<String> columns;
    private final Consumer<List<@Nullable String>> rows;
    private final ByteWriter line = new ByteWriter(256);

    /// Besides line ends, the bytes that do not stand for themselves.
    private final byte quote;

    private final byte escape;

    private boolean inQuotes;
    private boolean afterEscape;
    private boolean afterCarriageReturn;
    private boolean begun;
    private boolean storedByteOrderMark;

    /// Whether the current line of text format has an unescaped `\.`.
    private boolean hasMarker;

    /// How the first line has ended, and so how all must end; null before that.
    private @Nullable LineEnd lineEnd;

    private enum LineEnd {
        LF,
        CR,
        CRLF
    }

    /// The beginning of a character that the last piece has cut off.
    private ByteSlice unconverted = ByteSlice.EMPTY;

    /// Whether `\.` ends the data only if no line follows. Clients before PostgreSQL 18 send it last.
    private final boolean readsPastMarker;

    private boolean ended;
    private long lineNumber;

    /// Null if every line is read whole.
    private @Nullable Supplier<LongLine> longLines;

    /// Has the beginning of the current line, if that is long. `line` has what came since.
    private @Nullable LongLine longLine;

    /// @param table its name, for errors
    /// @param isMarkerCsvData whether a line `\.` in the middle of CSV is a row
    /// @param rows is given one field per column, null for NULL
    public CopyDecoder(
            CopyOptions options,
            String table,
            List<String> columns,
            boolean isMarkerCsvData,
            Consumer<List<@Nullable String>> rows) {
        readsPastMarker = options.csv() && isMarkerCsvData;
        this.options = options;
        this.columns = columns;
        this.rows = rows;
        this.table = table;
        quote = (byte) (options.csv() ? options.quote() : '\\');
        escape = (byte) (options.csv() ? options.escape() : '\\');
        this.fields = new CopyFields(options, options.delimiter(), columns);
    }

    /// Lets the lines that grow long be read value by value, if they are in text format. Their rows then
    /// go to the consumer of their [LongLine].
    CopyDecoder withLongLines(Supplier<LongLine> readers) {
        longLines = options.csv() ? null : readers;
        return this;
    }

    @Override
    public void data(ByteSlice piece) {
        CharacterEncoding encoding = options.encoding();
        if (encoding.isUtf8()) {
            cut(piece);
            return;
        }
        ByteSlice bytes = unconverted.concat(piece);
        ByteWriter utf8 = new ByteWriter(bytes.length());
        ByteSlice rest = bytes.slice(encoding.toUtf8(bytes, utf8));
        cut(utf8.intoSlice());
        unconverted = isOver() ? ByteSlice.EMPTY : rest;
        if (!unconverted.isEmpty() && !encoding.isIncomplete(unconverted)) {
            throw inCurrentLine(encoding.refusal(unconverted));
        }
    }

    /// Whether a marker has ended the data, so that the rest is ignored.
    private boolean isOver() {
        return ended && !readsPastMarker;
    }

    /// Cuts a piece of UTF-8 into lines.
    private void cut(ByteSlice piece) {
        CopyRowSize.count(line.length());
        int at = 0;
        while (at < piece.length() && !isOver()) {
            int end = afterCarriageReturn || afterEscape ? at : endOfPlainRun(piece, at);
            if (line.length() == 0 && end > at && end < piece.length() && piece.get(end) == '\n') {
                requireLineEnd(LineEnd.LF);
                endLine(piece.slice(at, end));
            } else {
                line.putRaw(piece.slice(at, end));
                if (end < piece.length()) {
                    take(piece.get(end));
                }
            }
            at = end + 1;
        }
        boolean isRow = !ended && (begun || !options.header());
        if (longLines != null && isRow && line.length() >= LONG_LINE_BYTES) {
            ByteSlice bytes = line.toSlice();
            line.clear();
            if (longLine == null) {
                longLine = longLines.get();
                storedByteOrderMark |= !begun && CopyHints.hasByteOrderMark(bytes);
                begun = true;
                lineNumber++;
            }
            addTo(longLine, bytes, false);
        }
    }

    private void addTo(LongLine reader, ByteSlice bytes, boolean isLast) {
        try {
            reader.add(bytes, isLast);
        } catch (QuorateException error) {
            String column = reader.columnName();
            throw located(error, place() + (column == null ? "" : ", column " + column));
        }
    }

    /// The position of the next line end, quote or escape, or else the end of the piece. Tests eight bytes at once.
    private int endOfPlainRun(ByteSlice piece, int from) {
        int at = from;
        for (; at <= piece.length() - Long.BYTES; at += Long.BYTES) {
            long word = piece.getLong(at);
            if ((matches(word, '\n')
                            | matches(word, '\r')
                            | matches(word, quote)
                            | matches(word, escape))
                    != 0) {
                break;
            }
        }
        for (; at < piece.length(); at++) {
            byte next = piece.get(at);
            if (next == '\n' || next == '\r' || next == quote || next == escape) {
                break;
            }
        }
        return at;
    }

    /// Not zero if one of the word's bytes is the wanted one.
    private static long matches(long word, int wanted) {
        long zeroed = word ^ (ONES * (wanted & 0xff));
        return (zeroed - ONES) & ~zeroed & HIGH_BITS;
    }

    /// A last line needs no line end.
    @Override
    public void finish() {
        if (!unconverted.isEmpty()) {
            throw inCurrentLine(options.encoding().refusal(unconverted));
        }
        if (afterCarriageReturn) {
            endLine(LineEnd.CR);
        }
        if (options.csv() && inQuotes) {
            lineNumber++;
            String start =
                    new String(
                            line.backingArray(),
                            0,
                            Math.min(line.length(), 4 * EXCERPT_CHARACTERS + 4),
                            StandardCharsets.UTF_8);
            throw bad("unterminated CSV quoted field")
                    .withContext(place() + ": " + excerpt(start.replace('\0', ' ')));
        }
        if (line.length() > 0 || longLine != null) {
            endLine();
            // In CSV, only a line end makes `\.` a marker.
            if (ended && options.csv()) {
                markerAsRow();
            }
        }
    }

    @Override
    public long lineNumber() {
        return lineNumber;
    }

    /// A warning about data that was accepted; null if there is none.
    public @Nullable String warning() {
        return storedByteOrderMark
                ? "the data begins with a byte order mark, which became part of the first value"
                : null;
    }

    private void take(byte next) {
        if (afterCarriageReturn) {
            afterCarriageReturn = false;
            endLine(next == '\n' ? LineEnd.CRLF : LineEnd.CR);
            if (next == '\n' || isOver()) {
                return;
            }
        }
        boolean isData = options.csv() ? inQuotes : afterEscape;
        if (next == '\r' && !isData) {
            afterCarriageReturn = true;
        } else if (next == '\n' && !isData) {
            endLine(LineEnd.LF);
        } else if (options.csv()) {
            takeCsv(next);
        } else {
            hasMarker |= afterEscape && next == '.';
            afterEscape = !afterEscape && next == '\\';
            line.putByte(next);
        }
    }

    /// Refuses a line end of another kind than the first. It may be a part of a value.
    private void requireLineEnd(LineEnd found) {
        if (lineEnd == null) {
            lineEnd = found;
        } else if (lineEnd != found) {
            boolean isReturn = lineEnd == LineEnd.LF || found == LineEnd.CR;
            String name = isReturn ? "carriage return" : "newline";
            String spelling = options.csv() ? "quoted CSV field" : isReturn ? "\"\\r\"" : "\"\\n\"";
            throw inCurrentLine(
                    bad((options.csv() ? "unquoted " : "literal ") + name + " found in data")
                            .withHint(
                                    "Use "
                                            + spelling
                                            + " to represent "
                                            + name
                                            + ", or end all lines alike."));
        }
    }

    /// Names the line that has not ended yet as the place of an error.
    private QuorateException inCurrentLine(QuorateException error) {
        lineNumber += longLine == null ? 1 : 0;
        return error.withContext(place());
    }

    private void takeCsv(byte next) {
        if (next == '\n') {
            lineNumber++;
        }
        if (afterEscape) {
            afterEscape = false;
        } else if (inQuotes && next == options.escape() && options.escape() != options.quote()) {
            afterEscape = true;
        } else if (next == options.quote()) {
            inQuotes = !inQuotes;
        }
        line.putByte(next);
    }

    private void endLine(LineEnd found) {
        requireLineEnd(found);
        endLine();
    }

    private void endLine() {
        ByteSlice whole = line.toSlice();
        line.clear();
        endLine(whole);
    }

    private void endLine(ByteSlice bytes) {
        // PostgreSQL 15 would end the data here, and drop the later rows without a word.
        if (hasMarker && (longLine != null || bytes.length() != END_MARKER.length())) {
            throw inCurrentLine(
                    bad("end-of-copy marker is not alone on its line")
                            .withHint("Write a backslash in a value as \"\\\\\"."));
        }
        LongLine reader = longLine;
        if (reader != null) {
            longLine = null;
            addTo(reader, bytes, true);
            return;
        }
        if (ended) {
            markerAsRow();
        }
        lineNumber++;
        String text;
        try {
            text = CharacterEncoding.UTF8.decode(bytes);
        } catch (QuorateException error) {
            throw hinted(error, CopyHints.ofBytes(bytes, options)).withContext(place());
        }
        boolean isFirst = !begun;
        boolean marked = isFirst && CopyHints.hasByteOrderMark(bytes);
        begun = true;
        try {
            if (isFirst && options.header() && !hasMarker) {
                if (options.matchHeader()) {
                    checkHeader(split(text, options.delimiter()));
                }
            } else if (text.equals(END_MARKER)) {
                ended = true;
            } else {
                row(columns.isEmpty() && text.isEmpty() ? List.of() : fields.split(text));
                storedByteOrderMark |= marked;
            }
        } catch (QuorateException error) {
            // Other classes, such as a cancellation, are not caused by the line.
            boolean isData = error.code().sqlState().startsWith("22");
            String hint =
                    !isData
                            ? null
                            : marked ? CopyHints.BYTE_ORDER_MARK : hint(error, text, isFirst);
            throw located(hinted(error, hint), place() + ": " + excerpt(text));
        }
    }

    /// Reads the last line, `\.`, as a row after all.
    private void markerAsRow() {
        ended = false;
        try {
            row(fields.split(END_MARKER));
        } catch (QuorateException error) {
            throw located(error, place() + ": " + excerpt(END_MARKER));
        }
    }

    /// Adds the place in the input below the context of a trigger or function, unless the error names one already.
    static QuorateException located(QuorateException error, String place) {
        String inner = error.context();
        if (inner == null) {
            return error.withContext(place);
        }
        return inner.startsWith("COPY ") ? error : error.withContext(inner + "\n" + place);
    }

    private void row(List<@Nullable String> values) {
        if (values.size() > columns.size()) {
            throw extraData();
        }
        if (values.size() < columns.size()) {
            throw missingData(columns.get(values.size()));
        }
        rows.accept(values);
    }

    private @Nullable String hint(QuorateException error, String text, boolean isFirst) {
        if (error.code() == ErrorCode.CHARACTER_NOT_IN_REPERTOIRE) {
            return null;
        }
        List<@Nullable String> values = split(text, options.delimiter());
        if (values.size() != columns.size()) {
            return CopyHints.ofFieldCount(
                    columns.size(), options, each -> split(text, each).size());
        }
        return isFirst && !options.header() ? CopyHints.ofFirstRow(values, columns) : null;
    }

    private List<@Nullable String> split(String text, char delimiter) {
        return new CopyFields(options, delimiter, List.of()).split(text);
    }

    private void checkHeader(List<@Nullable String> names) {
        if (names.size() != columns.size()) {
            throw bad(
                    "wrong number of fields in header line: got "
                            + names.size()
                            + ", expected "
                            + columns.size());
        }
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            if (!columns.get(i).equals(name)) {
                throw bad(
                        "column name mismatch in header line field "
                                + (i + 1)
                                + ": got "
                                + (name == null
                                        ? "null value (\"" + options.nullText() + "\")"
                                        : "\"" + name + "\"")
                                + ", expected \""
                                + columns.get(i)
                                + "\"");
            }
        }
    }

    /// Text as an error's context quotes it.
    public static String excerpt(String text) {
        return text.codePointCount(0, text.length()) <= EXCERPT_CHARACTERS
                ? "\"" + text + "\""
                : "\""
                        + text.substring(0, text.offsetByCodePoints(0, EXCERPT_CHARACTERS))
                        + "...\"";
    }

    private String place() {
        return "COPY " + table + ", line " + lineNumber;
    }

    private static QuorateException hinted(QuorateException error, @Nullable String hint) {
        return hint == null || error.hint() != null ? error : error.withHint(hint);
    }

    static QuorateException extraData() {
        return bad("extra data after last expected column");
    }

    static QuorateException missingData(String column) {
        return bad("missing data for column \"" + column + "\"");
    }

    private static QuorateException bad(String message) {
        return new QuorateException(ErrorCode.BAD_COPY_FILE_FORMAT, message);
    }
}
