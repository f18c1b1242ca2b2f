package io.quorate.sql.catalog.store;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import org.jspecify.annotations.Nullable;

/// The value of [CatalogStore#VERSION_KEY].
///
/// @param clusterVersion active at the last schema change, so no descriptor needs a later one; 0 if it is not recorded
record VersionRow(long schemaVersion, int clusterVersion) {
    /// @param value null before the first schema change
    static VersionRow decode(@Nullable ByteSlice value) {
        if (value == null) {
            return new VersionRow(0, 0);
        }
        ByteReader in = new ByteReader(value);
        return new VersionRow(in.getLong(), value.length() > Long.BYTES ? in.getVarInt() : 0);
    }

    ByteSlice encode() {
        ByteWriter out = new ByteWriter(Long.BYTES + 1);
        out.putLong(schemaVersion);
        if (clusterVersion != 0) {
            out.putVarInt(clusterVersion);
        }
        return out.toSlice();
    }
}
