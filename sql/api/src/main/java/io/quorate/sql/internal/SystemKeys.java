package io.quorate.sql.internal;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;

/// The part of the key space that holds no data of clients.
public final class SystemKeys {
    /// The state of backups (`b`), health probes (`h`) and the catalog (`m`); not notifications (`n`) and rows (`t`).
    public static final KeyRange RANGE = new KeyRange(ByteSlice.EMPTY, ByteSlice.utf8("n"));

    private SystemKeys() {}
}
