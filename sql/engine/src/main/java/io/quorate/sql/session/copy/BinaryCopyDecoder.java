package io.quorate.sql.session.copy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads what [BinaryCopyEncoder] writes.
public final class BinaryCopyDecoder implements CopyReader {
    private static final int FIXED_HEADER_LENGTH = BinaryCopyEncoder.SIGNATURE.length() + 8;

    /// Flags that whoever does not know them may not ignore.
    private static final int CRITICAL_FLAGS = 0xffff0000;

    private final int columns;
    private final Consumer<List<@Nullable ByteSlice>> rows;
    private ByteSlice pending = ByteSlice.EMPTY;

    /// Has `pending` while a row spans chunks. Only appended to, since fields are views of it.
    private @Nullable ByteWriter collected;

    private boolean headerRead;
    private boolean ended;
    private long rowNumber;

    /// @param rows is given the fields of each row in their binary form, null for NULL
    public BinaryCopyDecoder(int columns, Consumer<List<@Nullable ByteSlice>> rows) {
        this.columns = columns;
        this.rows = rows;
    }

    @Override
    public void data(ByteSlice piece) {
        pending = pending.isEmpty() ? piece : collect(piece);
        int taken = headerRead ? 0 : header();
        headerRead |= taken > 0;
        while (headerRead && !ended) {
            int length = row(pending.slice(taken));
            if (length == 0) {
                break;
            }
            taken += length;
        }
        pending = pending.slice(taken);
        if (taken > 0) {
            collected = null;
        }
        if (ended && !pending.isEmpty()) {
            throw bad("received copy data after EOF marker");
        }
    }

    private ByteSlice collect(ByteSlice piece) {
        CopyRowSize.count(pending.length());
        ByteWriter all = collected;
        if (all == null) {
            all = new ByteWriter(pending.length() + piece.length());
            all.putRaw(pending);
            collected = all;
        }
        all.putRaw(piece);
        return ByteSlice.wrap(all.backingArray(), 0, all.length());
    }

    /// Its length, 0 while it is incomplete.
    private int header() {
        int known = Math.min(pending.length(), BinaryCopyEncoder.SIGNATURE.length());
        if (!BinaryCopyEncoder.SIGNATURE.startsWith(pending.slice(0, known))) {
            throw bad("COPY file signature not recognized");
        }
        if (pending.length() < FIXED_HEADER_LENGTH) {
            return 0;
        }
        ByteReader reader = new ByteReader(pending.slice(BinaryCopyEncoder.SIGNATURE.length()));
        if ((reader.getInt() & CRITICAL_FLAGS) != 0) {
            throw bad("unrecognized critical flags in COPY file header");
        }
        int extension = reader.getInt();
        if (extension < 0) {
            throw bad("invalid COPY file header (wrong length)");
        }
        return reader.remaining() < extension ? 0 : FIXED_HEADER_LENGTH + extension;
    }

    /// Gives the first row on; answers its length, 0 while it is incomplete.
    private int row(ByteSlice bytes) {
        ByteReader reader = new ByteReader(bytes);
        if (reader.remaining() < 2) {
            return 0;
        }
        int count = (short) reader.getShort();
        if (count == BinaryCopyEncoder.END) {
            ended = true;
            return reader.position();
        }
        if (count != columns) {
            throw bad("row field count is " + count + ", expected " + columns);
        }
        List<@Nullable ByteSlice> fields = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            if (reader.remaining() < 4) {
                return 0;
            }
            int length = reader.getInt();
            if (length < -1) {
                throw bad("invalid field size");
            }
            if (length > reader.remaining()) {
                return 0;
            }
            fields.add(length < 0 ? null : reader.getRaw(length));
        }
        rowNumber++;
        rows.accept(fields);
        return reader.position();
    }

    @Override
    public void finish() {
        if (!headerRead) {
            throw bad("COPY file signature not recognized");
        }
        if (!pending.isEmpty()) {
            throw bad("unexpected EOF in COPY data");
        }
    }

    @Override
    public long lineNumber() {
        return rowNumber;
    }

    private static QuorateException bad(String message) {
        return new QuorateException(ErrorCode.BAD_COPY_FILE_FORMAT, message);
    }
}
