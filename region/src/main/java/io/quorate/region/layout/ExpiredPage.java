package io.quorate.region.layout;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.KeyRange;
import org.jspecify.annotations.Nullable;

/// The result of [VersionEngine#purgePage].
///
/// @param records how many records of the generation the page has
/// @param keys contains their user keys; null if there are none
/// @param bytes the size of those records and their long values
/// @param rowBytes the size of one version of each row. Older files of the newest section may still
///     hold that version
/// @param valueBytes the size of the long values that were deleted
/// @param resumeAt the version key of the next page's first record; null after the last page
public record ExpiredPage(
        int records,
        @Nullable KeyRange keys,
        long bytes,
        long rowBytes,
        long valueBytes,
        @Nullable ByteSlice resumeAt) {}
