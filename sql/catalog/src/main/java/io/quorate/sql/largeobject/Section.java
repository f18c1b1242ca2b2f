package io.quorate.sql.largeobject;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.row.Keys;
import org.jspecify.annotations.Nullable;

/// The kinds of rows of large objects. A key is the database's prefix, the section's letter and the object's oid.
enum Section {
    COMMENTS('c'),
    HEADERS('h'),
    /// The page number follows the oid.
    PAGES('p');

    private static final int OID_OFFSET = Keys.INDEX_PREFIX_BYTES + 1;

    private final char letter;

    Section(char letter) {
        this.letter = letter;
    }

    /// @param oid null for the prefix of the whole section
    ByteSlice key(long database, @Nullable Long oid) {
        ByteWriter out = new ByteWriter(16);
        out.putRaw(Keys.ofLargeObjects(database));
        out.putByte(letter);
        if (oid != null) {
            out.putInt(oid.intValue());
        }
        return out.toSlice();
    }

    static long oidOf(ByteSlice key) {
        return Integer.toUnsignedLong(new ByteReader(key.slice(OID_OFFSET)).getInt());
    }
}
