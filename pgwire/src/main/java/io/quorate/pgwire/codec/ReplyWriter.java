package io.quorate.pgwire.codec;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.PiecedBytes;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.text.CharacterEncoding;
import io.quorate.sql.api.HeldOutput;
import io.quorate.sql.api.ResultColumn;
import io.quorate.sql.api.Session;
import io.quorate.sql.api.Session.Notice;
import io.quorate.sql.api.Session.TransactionStatus;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Appends backend messages to a buffer. One buffer holds many replies; who owns it decides when it
/// goes out, but must not send it while [a part is held][#isHolding].
public final class ReplyWriter implements HeldOutput {
    private static final int NONE = -1;

    /// A row is held in memory until it is sent.
    private static final int ROW_BYTES_MAX = 1 << 28;

    /// Longer CopyData is sent in parts of about this size.
    private static final int PIECE_BYTES = 32 << 10;

    private final ByteWriter out;
    private int unfinished = NONE;

    /// Where the held replies begin.
    private int held = NONE;

    private CharacterEncoding encoding = CharacterEncoding.UTF8;

    public ReplyWriter(ByteWriter out) {
        this.out = out;
    }

    public ByteWriter buffer() {
        return out;
    }

    public boolean isHolding() {
        return held != NONE;
    }

    @Override
    public void hold() {
        held = unfinished == NONE ? out.length() : unfinished;
    }

    @Override
    public void release() {
        held = NONE;
    }

    @Override
    public void discard() {
        if (held != NONE) {
            out.truncate(held);
            held = NONE;
            unfinished = NONE;
        }
    }

    /// Chooses the encoding of the messages that follow. A message with a character that it lacks
    /// throws 22P05, except for errors, notices and settings.
    public void setEncoding(CharacterEncoding clientEncoding) {
        encoding = clientEncoding;
    }

    public void authenticationOk() {
        int start = begin('R');
        out.putInt(0);
        end(start);
    }

    /// AuthenticationSASL.
    public void saslMechanisms(List<String> mechanisms) {
        int start = begin('R');
        out.putInt(10);
        mechanisms.forEach(this::string);
        out.putByte(0);
        end(start);
    }

    /// AuthenticationSASLContinue or AuthenticationSASLFinal.
    public void saslData(String data, boolean isFinal) {
        int start = begin('R');
        out.putInt(isFinal ? 12 : 11);
        out.putRaw(ByteSlice.utf8(data));
        end(start);
    }

    public void negotiateProtocol(List<String> unknownOptions) {
        int start = begin('v');
        out.putInt(3 << 16);
        out.putInt(unknownOptions.size());
        unknownOptions.forEach(this::string);
        end(start);
    }

    public void parameterStatus(String name, String value) {
        int start = begin('S');
        string(name);
        lenientString(value);
        end(start);
    }

    public void notification(Session.Notification notification) {
        int start = begin('A');
        out.putInt(notification.processId());
        string(notification.channel());
        string(notification.payload());
        end(start);
    }

    public void backendKeyData(int processId, int secret) {
        int start = begin('K');
        out.putInt(processId);
        out.putInt(secret);
        end(start);
    }

    public void readyForQuery(TransactionStatus status) {
        int start = begin('Z');
        out.putByte(
                switch (status) {
                    case IDLE -> 'I';
                    case IN_TRANSACTION -> 'T';
                    case FAILED -> 'E';
                });
        end(start);
    }

    /// A message that is nothing but its letter: '1', '2', '3', 'I', 'n', 's', 'c'.
    public void bare(char type) {
        end(begin(type));
    }

    public void commandComplete(String tag) {
        int start = begin('C');
        string(tag);
        end(start);
    }

    public void parameterDescription(int[] types) {
        int start = begin('t');
        out.putShort(types.length);
        for (int type : types) {
            out.putInt(type);
        }
        end(start);
    }

    /// `formats`: none, one for all, or one per column.
    public void rowDescription(List<ResultColumn> columns, int[] formats) {
        int start = begin('T');
        out.putShort(columns.size());
        for (int i = 0; i < columns.size(); i++) {
            ResultColumn column = columns.get(i);
            string(column.name());
            out.putInt(column.tableOid());
            out.putShort(column.columnNumber());
            out.putInt(column.typeOid());
            out.putShort(column.typeSize());
            out.putInt(column.typeModifier());
            out.putShort(formatOf(formats, i));
        }
        end(start);
    }

    /// Refuses a row that is too large to be sent (54000).
    public void dataRow(List<ResultColumn> columns, int[] formats, @Nullable Object[] values) {
        int start = begin('D');
        out.putShort(values.length);
        for (int i = 0; i < values.length; i++) {
            Object value = values[i];
            if (value == null) {
                out.putInt(-1);
                continue;
            }
            int lengthAt = out.length();
            out.putInt(0);
            if (formatOf(formats, i) == 1) {
                columns.get(i).writeBinary(value, out);
            } else {
                columns.get(i).writeText(value, out);
                encoding.convertTail(out, lengthAt + Integer.BYTES);
            }
            out.setInt(lengthAt, out.length() - lengthAt - 4);
            if (out.length() - start > ROW_BYTES_MAX) {
                throw new QuorateException(
                                ErrorCode.PROGRAM_LIMIT_EXCEEDED, "a row is too large to be sent")
                        .withDetail("A row has at most " + ROW_BYTES_MAX + " bytes.");
            }
        }
        end(start);
    }

    /// FunctionCallResponse.
    public void functionResult(@Nullable ByteSlice value) {
        int start = begin('V');
        out.putInt(value == null ? -1 : value.length());
        if (value != null) {
            out.putRaw(value);
        }
        end(start);
    }

    /// CopyInResponse ('G') or CopyOutResponse ('H').
    public void copyResponse(char type, boolean binary, int columnCount) {
        int start = begin(type);
        out.putByte(binary ? 1 : 0);
        out.putShort(columnCount);
        for (int i = 0; i < columnCount; i++) {
            out.putShort(binary ? 1 : 0);
        }
        end(start);
    }

    public void copyData(ByteSlice data) {
        int start = begin('d');
        out.putRaw(data);
        end(start);
    }

    /// Appends CopyData of any size.
    ///
    /// @param flush sends the buffer and empties it. It runs in the middle of a large message, so the
    ///     connection must end if this method throws
    public void copyData(PiecedBytes data, Runnable flush) {
        int start = begin('d');
        out.setInt(start - Integer.BYTES, Integer.BYTES + data.length());
        unfinished = NONE;
        if (data.length() <= PIECE_BYTES && data.isBuffered()) {
            out.putRaw(data.buffer().backingArray(), 0, data.length());
            return;
        }
        data.forEachPiece(piece -> {
            for (int from = 0; from < piece.length(); from += PIECE_BYTES) {
                out.putRaw(piece.slice(from, Math.min(piece.length(), from + PIECE_BYTES)));
                if (out.length() >= PIECE_BYTES) {
                    flush.run();
                }
            }
        });
    }

    /// Writes an error in place of the held replies. As in PostgreSQL, an error that the client's
    /// encoding cannot express becomes 22P05.
    public void error(String severity, QuorateException error) {
        discard();
        try {
            errorFields(severity, error);
        } catch (QuorateException untranslatable) {
            errorFields(severity, untranslatable);
        }
    }

    private void errorFields(String severity, QuorateException error) {
        int start = begin('E');
        field('S', severity);
        field('V', severity);
        field('C', error.sqlState());
        field('M', error.message());
        field('D', error.detail());
        field('H', error.hint());
        field('W', error.context());
        field('P', error.position() > 0 ? Integer.toString(error.position()) : null);
        field('s', error.object().schema());
        field('t', error.object().table());
        field('c', error.object().column());
        field('d', error.object().dataType());
        field('n', error.object().constraint());
        field('R', error.routine());
        out.putByte(0);
        end(start);
    }

    /// An error that is known by its SQLSTATE only.
    public void error(String severity, String sqlState, String message) {
        discard();
        int start = begin('E');
        field('S', severity);
        field('V', severity);
        field('C', sqlState);
        lenientField('M', message);
        out.putByte(0);
        end(start);
    }

    public void fatal(ErrorCode code, String message) {
        error("FATAL", code.sqlState(), message);
    }

    /// A notice may follow the commit of its statement, so it must not fail.
    public void notice(Notice notice) {
        int start = begin('N');
        field('S', notice.severity());
        field('V', notice.severity());
        field('C', notice.sqlState());
        lenientField('M', notice.message());
        lenientField('D', notice.detail());
        lenientField('H', notice.hint());
        out.putByte(0);
        end(start);
    }

    static int formatOf(int[] formats, int column) {
        return switch (formats.length) {
            case 0 -> 0;
            case 1 -> formats[0];
            default -> formats[column];
        };
    }

    private void field(char type, @Nullable String value) {
        if (value != null) {
            out.putByte(type);
            string(value);
        }
    }

    private void lenientField(char type, @Nullable String value) {
        if (value != null) {
            out.putByte(type);
            lenientString(value);
        }
    }

    private void lenientString(String text) {
        encoding.writeLeniently(text, out);
        out.putByte(0);
    }

    private void string(String text) {
        encoding.write(text, out);
        out.putByte(0);
    }

    /// A message that an error cut short is taken back: what follows it must be readable.
    private int begin(char type) {
        if (unfinished != NONE) {
            out.truncate(unfinished);
        }
        unfinished = out.length();
        out.putByte(type);
        out.putInt(0);
        return out.length();
    }

    private void end(int bodyStart) {
        out.setInt(bodyStart - 4, out.length() - bodyStart + 4);
        unfinished = NONE;
    }
}
