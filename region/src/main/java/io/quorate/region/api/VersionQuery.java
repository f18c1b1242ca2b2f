package io.quorate.region.api;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.tso.api.Timestamp;
import org.jspecify.annotations.Nullable;

/// The puts and deletions in a range that were committed after `since` and up to `until`.
///
/// @param withBase whether the value that each key had at `since` is wanted too
/// @param firstUntil replaces `until` for the key at which the range starts, since a page may end between two versions
/// @param bytesMax about how large a page may get
public record VersionQuery(
        KeyRange range,
        Timestamp since,
        Timestamp until,
        boolean withBase,
        Timestamp firstUntil,
        int bytesMax) {
    public VersionQuery(
            KeyRange range, Timestamp since, Timestamp until, boolean withBase, int bytesMax) {
        this(range, since, until, withBase, until, bytesMax);
    }

    /// The first part of the answer, which may be empty.
    ///
    /// @param rest asks for what follows; null if nothing does
    public record Result(VersionPage page, @Nullable VersionQuery rest) {}

    /// What remains from a version on.
    public VersionQuery from(ByteSlice key, Timestamp commit) {
        return new VersionQuery(
                new KeyRange(key, range.end()), since, until, withBase, commit, bytesMax);
    }
}
