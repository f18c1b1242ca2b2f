package io.quorate.sql.index.vector;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import java.util.zip.CRC32C;

/// Says where the posting of a row is.
///
/// @param checksum of the entry from which the posting was computed

record Location(long partition, int checksum) {
    static int checksumOf(ByteSlice entry) {
        CRC32C checksum = new CRC32C();
        checksum.update(entry.asReadOnlyArray());
        return (int) checksum.getValue();
    }

    ByteSlice encode() {
        ByteWriter out = new ByteWriter(Long.BYTES + Integer.BYTES);
        out.putLong(partition);
        out.putInt(checksum);
        return out.intoSlice();
    }

    static Location decode(ByteSlice value) {
        ByteReader in = new ByteReader(value);
        return new Location(in.getLong(), in.getInt());
    }
}
