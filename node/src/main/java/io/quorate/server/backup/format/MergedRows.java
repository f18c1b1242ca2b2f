package io.quorate.server.backup.format;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.KeyRange;
import io.quorate.tso.api.Timestamp;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The values that the keys of a range had at one timestamp, in key order, merged from the blocks of a chain.
public final class MergedRows {
    private final MergedVersions versions;
    private @Nullable ByteSlice key;
    private ByteSlice value = ByteSlice.EMPTY;

    /// @param chain the pages of each backup, the oldest backup first
    public MergedRows(List<PageReader> chain, KeyRange range, Timestamp at) throws IOException {
        versions = new MergedVersions(chain, range, at);
    }

    /// False at the end.
    public boolean next() throws IOException {
        while (versions.next()) {
            ByteSlice newest = versions.key().equals(key) ? null : versions.value();
            key = versions.key();
            if (newest != null) {
                value = newest;
                return true;
            }
        }
        return false;
    }

    public ByteSlice key() {
        return Check.present(key, "a row was found");
    }

    public ByteSlice value() {
        return value;
    }
}
