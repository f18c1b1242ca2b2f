package io.quorate.sql.function;

import io.quorate.common.bytes.ByteSlice;
import java.util.Set;

/// A session's large objects, as the `lo_` functions use them. A descriptor is a number that lasts until the transaction ends.
public interface LargeObjectCalls {
    /// The oids of those functions.
    Set<Integer> FUNCTIONS =
            Set.of(
                    715, 952, 953, 954, 955, 956, 957, 958, 964, 1004, 3170, 3171, 3172, 3457, 3458,
                    3459, 3460);

    /// Returns the new object's oid.
    ///
    /// @param oid 0 for any unused one
    long create(long oid, ByteSlice content);

    void unlink(long oid);

    ByteSlice get(long oid, long position, int length);

    void put(long oid, long position, ByteSlice bytes);

    /// Returns the lowest unused descriptor.
    long open(long oid, boolean isWritable);

    void close(long descriptor);

    ByteSlice read(long descriptor, int length);

    void write(long descriptor, ByteSlice bytes);

    long position(long descriptor);

    void seek(long descriptor, long position);

    long size(long descriptor);

    void truncate(long descriptor, long size);
}
