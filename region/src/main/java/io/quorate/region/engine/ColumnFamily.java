package io.quorate.region.engine;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.layout.Generation;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/// A column family of RocksDB. Each [Family] has one, and the generations of history in WRITE have
/// another, so that they are never compacted together with live rows. A range of keys belongs to
/// the column family of its lower bound, and must not leave that.
enum ColumnFamily {
    DEFAULT(Family.DEFAULT),
    LOCK(Family.LOCK),
    WRITE(Family.WRITE),
    STATE(Family.STATE),
    HISTORY(Family.WRITE);

    private final Family family;

    ColumnFamily(Family family) {
        this.family = family;
    }

    static ColumnFamily of(Family family, ByteSlice key) {
        return switch (family) {
            case DEFAULT -> DEFAULT;
            case LOCK -> LOCK;
            case WRITE -> Generation.isInKeySpace(key) ? HISTORY : WRITE;
            case STATE -> STATE;
        };
    }

    Family family() {
        return family;
    }

    byte[] rocksName() {
        return name().toLowerCase(Locale.ROOT).getBytes(StandardCharsets.US_ASCII);
    }
}
