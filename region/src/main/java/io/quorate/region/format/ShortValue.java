package io.quorate.region.format;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteReader;
import io.quorate.common.codec.ByteWriter;
import org.jspecify.annotations.Nullable;

/// A value inside a lock or write record, which spares reading it from DEFAULT.
public final class ShortValue {
    /// The limit in the locks of a prewrite of few keys. Their commit repeats such a value.
    public static final int BYTES_MAX = 255;

    /// The same for a one-phase commit, and for a prewrite of many keys.
    /// Repeating the latter's values costs less than having each replica write them to DEFAULT, read
    /// them back and delete them.
    public static final int BULK_BYTES_MAX = 1 << 10;

    /// The limit in stored write records: 8 KiB of columns, and room for the row's header.
    public static final int STORED_BYTES_MAX = 9 << 10;

    private ShortValue() {}

    public static boolean fits(ByteSlice value) {
        return value.length() <= BYTES_MAX;
    }

    static void write(@Nullable ByteSlice value, ByteWriter out) {
        out.putBoolean(value != null);
        if (value != null) {
            out.putBytes(value);
        }
    }

    static @Nullable ByteSlice read(ByteReader in) {
        return in.getBoolean() ? in.getBytes() : null;
    }

    /// Returns whether one store may have a value inside its record, and another in DEFAULT. A store
    /// may even have both, because a version that a log entry carried has such a value inside.
    public static boolean mayBeInEitherPlace(ByteSlice value) {
        return !fits(value) && value.length() <= STORED_BYTES_MAX;
    }
}
