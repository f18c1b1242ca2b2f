package io.quorate.region.skip;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.StorageEngine.Family;

/// Where the records of one user key begin and end in a family. Spans end only there: one that held a deletion without
/// the versions that it hides would bring them back.
enum Layout {
    /// A prefix that begins no other key, then a timestamp.
    VERSIONS(Family.WRITE),
    LOCKS(Family.LOCK);

    final Family family;

    Layout(Family family) {
        this.family = family;
    }

    ByteSlice startOf(ByteSlice record) {
        return this == LOCKS ? record : record.slice(0, record.length() - Long.BYTES);
    }

    ByteSlice endOf(ByteSlice start) {
        return this == LOCKS
                ? start.successor()
                : Check.present(start.prefixEnd(), "a prefix ends below 0xff");
    }
}
