package io.quorate.sql.type.value;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeErrors;
import io.quorate.sql.type.ValueForm;
import io.quorate.sql.type.tid.RowPositions.Position;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The forms of [Tids]. A client sees a row's `tid` as the position that its session assigns. Without one it sees the long
/// form, which is all its bytes after a parenthesis, so that a bare key is not mistaken for it.
final class TidForm extends ValueForm<ByteSlice> {
    private static final Pattern POSITION =
            Pattern.compile("\\s*\\(\\s*(\\d{1,10}),\\s*(\\d{1,5})\\)\\s*");
    private static final Pattern LONG_FORM = Pattern.compile("\\(\\p{XDigit}+\\)");
    private static final Pattern SAVED_LONG_FORM = Pattern.compile("\\((\\p{XDigit}{2}){7,}+\\)");
    private static final Pattern ASSIGNED_POSITION = Pattern.compile("\\([23]\\d{9},\\d{1,5}\\)");
    private static final String KEY_HINT = "Compare the key of a row with ctid::bytea.";
    private static final int POSITION_BYTES = 6;
    private static final long BLOCK_MAX = 0xffff_ffffL;

    @Override
    public ByteSlice parse(String text) {
        return parse(text, SessionFormat.DEFAULT);
    }

    @Override
    public ByteSlice parse(String text, SessionFormat session) {
        Matcher position = POSITION.matcher(text);
        if (position.matches()) {
            long block = Long.parseLong(position.group(1));
            int offset = Integer.parseInt(position.group(2));
            if (block <= BLOCK_MAX && offset <= Position.OFFSET_MAX) {
                return resolve(new Position(block, offset), session);
            }
        } else if (text.length() % 2 == 0 && LONG_FORM.matcher(text).matches()) {
            ByteSlice bytes = ByteSlice.wrap(HexFormat.of().parseHex(text, 1, text.length() - 1));
            if (isLongForm(bytes)) {
                return bytes;
            }
        }
        QuorateException invalid = TypeErrors.invalidSyntax(SqlType.TID, text);
        throw text.startsWith("\\x") ? invalid.withHint(KEY_HINT) : invalid;
    }

    @Override
    public String format(ByteSlice value) {
        return format(value, SessionFormat.DEFAULT);
    }

    @Override
    public String format(ByteSlice value, SessionFormat session) {
        Position position = positionOf(value, session);
        return position == null
                ? "(" + HexFormat.of().formatHex(value.toByteArray()) + ")"
                : position.toString();
    }

    @Override
    public void send(ByteSlice value, ByteWriter out, SessionFormat session) {
        Position position = positionOf(value, session);
        out.putRaw(position == null ? Tids.POSITION_MARK.concat(value) : encode(position));
    }

    @Override
    public ByteSlice receive(ByteReader in, SessionFormat session) {
        ByteSlice bytes = read(in);
        if (bytes.length() == POSITION_BYTES) {
            return resolve(decode(bytes), session);
        }
        if (!bytes.startsWith(Tids.POSITION_MARK) || !isLongForm(bytes.slice(1))) {
            throw TypeErrors.invalidBinary("invalid external tid value").withHint(KEY_HINT);
        }
        return bytes.slice(1);
    }

    @Override
    public void write(ByteSlice value, ByteWriter out) {
        out.putRaw(value);
    }

    @Override
    public ByteSlice read(ByteReader in) {
        return ByteSlice.wrap(in.getRaw(in.remaining()).toByteArray());
    }

    /// A 1 precedes each byte, and a 0 ends the key.
    @Override
    public void writeKey(ByteSlice value, ByteWriter out) {
        for (int i = 0; i < value.length(); i++) {
            out.putBoolean(true);
            out.putByte(value.get(i) & 0xff);
        }
        out.putBoolean(false);
    }

    @Override
    public ByteSlice readKey(ByteReader in) {
        ByteWriter value = new ByteWriter(32);
        while (in.getBoolean()) {
            value.putByte(in.getByte());
        }
        return value.toSlice();
    }

    @Override
    public int compare(ByteSlice left, ByteSlice right) {
        return left.compareTo(right);
    }

    /// See [Tids#currentText]. Inside a longer text, only a position that a session may have assigned counts as a `tid`.
    String refresh(String text, SessionFormat session) {
        if (POSITION.matcher(text).matches() || SAVED_LONG_FORM.matcher(text).matches()) {
            ByteSlice tid = parse(text, session);
            Tids.requireRow(tid);
            Tids.requireCurrent(tid, session.positions());
            return format(tid, session);
        }
        return ASSIGNED_POSITION
                .matcher(text)
                .replaceAll(found -> format(parse(found.group(), session), session));
    }

    private static boolean isLongForm(ByteSlice bytes) {
        return bytes.length() > POSITION_BYTES && !Tids.isPosition(bytes);
    }

    private static @Nullable Position positionOf(ByteSlice value, SessionFormat session) {
        return Tids.isPosition(value)
                ? decode(value.slice(1))
                : session.positions().positionOf(value);
    }

    private static ByteSlice resolve(Position position, SessionFormat session) {
        if (!position.isReserved()) {
            return Tids.POSITION_MARK.concat(encode(position));
        }
        ByteSlice row = session.positions().rowAt(position);
        if (row == null) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "tid " + position + " has expired or belongs to another session")
                    .withHint(
                            "Read ctid again in this transaction, or use ctid::bytea, which any session accepts.");
        }
        Tids.requireCurrent(row, session.positions());
        return row;
    }

    private static ByteSlice encode(Position position) {
        ByteWriter out = new ByteWriter(Long.BYTES);
        out.putLong(position.block() << Short.SIZE | position.offset());
        return out.toSlice().slice(Long.BYTES - POSITION_BYTES);
    }

    private static Position decode(ByteSlice bytes) {
        ByteReader in = new ByteReader(bytes);
        return new Position(
                Integer.toUnsignedLong(in.getInt()), in.getByte() << Byte.SIZE | in.getByte());
    }
}
