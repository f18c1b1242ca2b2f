package io.quorate.server.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.region.api.KeyRange;
import io.quorate.server.backup.format.Block;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;

/// The indexes that a restore writes.
///
/// @param prefixes for each, the key prefix in the backup and that in the cluster
record RestoredIndexes(NavigableMap<ByteSlice, ByteSlice> prefixes) {
    /// Whether a block may hold keys of one of them.
    boolean meet(Block block) {
        ByteSlice prefix = prefixes.floorKey(block.last());
        return prefix != null && block.meets(KeyRange.prefix(prefix));
    }

    /// Whether all keys of a block lie in one of them.
    boolean cover(Block block) {
        ByteSlice prefix = prefixes.floorKey(block.first());
        return prefix != null && block.last().startsWith(prefix);
    }

    /// The cluster's key for a key of one of them.
    ByteSlice moved(ByteSlice key) {
        Map.Entry<ByteSlice, ByteSlice> prefix =
                Check.present(prefixes.floorEntry(key), "a page lies in one index");
        return prefix.getValue().equals(prefix.getKey())
                ? key
                : prefix.getValue().concat(key.slice(prefix.getKey().length()));
    }

    ByteSlice movedPrefix(ByteSlice key) {
        return Check.present(prefixes.floorEntry(key), "a page lies in one index").getValue();
    }

    /// Those that a range or its end may lie in.
    RestoredIndexes around(KeyRange range) {
        ByteSlice first =
                Objects.requireNonNullElse(prefixes.floorKey(range.start()), range.start());
        ByteSlice end = range.end();
        return new RestoredIndexes(
                end == null
                        ? prefixes.tailMap(first, true)
                        : prefixes.subMap(first, true, end, true));
    }
}
