package io.quorate.sql.type.value;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.tid.RowPositions;
import java.util.zip.CRC32C;

/// The values of `tid`, as bytes. One that names a row version is the row's key and a checksum of its stored value. Any other
/// is a plain position such as `(12,3)`: a mark and six bytes.
public final class Tids {
    /// The internal function that applies [#currentText] or [#currentKey] to a value, or to the elements of an array.
    public static final int SAVED_FUNCTION_OID = -998_023;

    /// The bytes of a row's key that name its table's storage and primary key.
    private static final int KEY_PREFIX_BYTES = 7;

    /// Sorts before the first byte of any row's key.
    static final ByteSlice POSITION_MARK = ByteSlice.utf8("(");

    /// `(0,0)`, the one position that compares with rows as in PostgreSQL: it precedes them all.
    static final ByteSlice START = POSITION_MARK.concat(ByteSlice.wrap(new byte[6]));

    private Tids() {}

    public static ByteSlice ofRow(ByteSlice key, ByteSlice value) {
        ByteWriter out = new ByteWriter(key.length() + Integer.BYTES);
        out.putRaw(key);
        out.putInt((int) checksum(value));
        return out.intoSlice();
    }

    /// An unsigned 32-bit checksum, the same on all nodes.
    public static long checksum(ByteSlice value) {
        CRC32C crc = new CRC32C();
        crc.update(value.asReadOnlyArray());
        return crc.getValue();
    }

    /// The key of the row. A plain position stays as it is.
    public static ByteSlice keyOf(ByteSlice tid) {
        return isPosition(tid) ? tid : tid.slice(0, tid.length() - Integer.BYTES);
    }

    /// The order of the comparison operators, which [refuse][#requireRow] a row beside a plain position.
    public static int compare(ByteSlice left, ByteSlice right) {
        if (isPosition(left) != isPosition(right)) {
            requireRow(left);
            requireRow(right);
        }
        return left.compareTo(right);
    }

    /// Throws 0A000 for a plain position. It would match all rows or none, so a copy by ranges of pages would miss rows.
    public static void requireRow(ByteSlice tid) {
        if (isPosition(tid) && !tid.equals(START)) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "comparing ctid with a page and an offset is not supported")
                    .withDetail("Rows are not stored in pages: ctid is the key of a row.")
                    .withHint("Read the table whole, or in ranges of its primary key.");
        }
    }

    /// Throws 55000 for the `tid` of a row whose table has since been rewritten, truncated or dropped.
    public static void requireCurrent(ByteSlice tid, RowPositions positions) {
        if (!isPosition(tid) && positions.isOutdated(tid)) {
            throw new QuorateException(
                            ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "a saved ctid is from before its table was rewritten, truncated or dropped")
                    .withDetail(
                            "Adding, dropping or rebuilding a primary key changes the ctid of every row.")
                    .withHint("Read ctid again after the schema change.");
        }
    }

    /// Returns a saved key of a row, after [#requireCurrent]. Fewer bytes than any key has, such as the first bound of a range, pass.
    public static ByteSlice currentKey(ByteSlice key, RowPositions positions) {
        if (key.length() > KEY_PREFIX_BYTES) {
            requireRow(key);
            requireCurrent(key, positions);
        }
        return key;
    }

    /// Returns a saved text in which each `tid` has the form that the session shows for its row now. Throws what a cast to
    /// `tid` and a comparison with `ctid` would throw.
    public static String currentText(String saved, SessionFormat session) {
        return new TidForm().refresh(saved, session);
    }

    static boolean isPosition(ByteSlice tid) {
        return tid.startsWith(POSITION_MARK);
    }
}
