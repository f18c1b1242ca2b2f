package io.quorate.sql.row;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.region.api.KeyRange;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import org.jspecify.annotations.Nullable;

/// The keys of an inverted index: its prefix, the column's position in the index (one byte), the term, and the
/// row's reference, which is its key without prefix and bucket.
///
/// In a term, 0x00 is written as 0x00 0xff, and 0x00 0x01 ends it. So keys sort by column, term and row key.
public final class TermKeys {
    /// The value of every entry: its version.
    static final ByteSlice VALUE = ByteSlice.of(1);

    private static final int TERM_OFFSET = Keys.INDEX_PREFIX_BYTES + 1;
    private static final int ESCAPED_ZERO = 0xff;
    private static final int END = 0x01;

    private final ByteSlice indexPrefix;

    public TermKeys(TableDescriptor table, IndexDescriptor index) {
        indexPrefix = Keys.indexPrefix(table, index).toSlice();
    }

    /// What the entries of one term start with. A reference follows.
    public ByteSlice prefix(int column, ByteSlice term) {
        return key(column, term, ByteSlice.EMPTY);
    }

    public ByteSlice key(int column, ByteSlice term, ByteSlice reference) {
        ByteWriter out = new ByteWriter(TERM_OFFSET + term.length() + 2 + reference.length());
        out.putRaw(indexPrefix);
        out.putByte(column);
        for (int i = 0; i < term.length(); i++) {
            byte next = term.get(i);
            out.putByte(next);
            if (next == 0) {
                out.putByte(ESCAPED_ZERO);
            }
        }
        out.putByte(0);
        out.putByte(END);
        out.putRaw(reference);
        return out.intoSlice();
    }

    /// The entries of the terms in `[from, to)`. A row occurs once for each of its terms there.
    public KeyRange range(int column, ByteSlice from, @Nullable ByteSlice to) {
        return new KeyRange(
                prefix(column, from),
                to == null ? indexPrefix.concat(ByteSlice.of(column + 1)) : prefix(column, to));
    }

    /// The end of an entry's key. References sort as their rows do.
    public static ByteSlice referenceOf(ByteSlice entryKey) {
        for (int i = TERM_OFFSET; i + 1 < entryKey.length(); i++) {
            if (entryKey.get(i) == 0 && entryKey.get(i + 1) == END) {
                return entryKey.slice(i + 2);
            }
        }
        throw new CorruptBytes("the term of an index entry has no end");
    }
}
