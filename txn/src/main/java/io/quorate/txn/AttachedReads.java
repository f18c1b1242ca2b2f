package io.quorate.txn;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.VersionPage;
import io.quorate.region.api.VersionQuery;
import io.quorate.tso.api.Timestamp;
import io.quorate.txn.call.ValueBudget;
import io.quorate.txn.internal.StatementAccess;
import io.quorate.txn.read.SnapshotReader;
import io.quorate.txn.read.VersionReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Reads the [attached keys][AttachedKeys] of the rows that one statement has read.
///
/// A statement gets rows from several places: its own writes, its snapshot, the newest version, and
/// the versions that it locks. All versions of an attached key have the same content, so the search
/// need not know where the owner came from. It tries the cheapest place first. SERIALIZABLE validates
/// none of these reads, since an attached key changes only together with its owner.
record AttachedReads(TransactionParts parts, StatementView view) {
    private static final int PAGE_BYTES = 1 << 20;

    /// See [StatementAccess#getAttached].
    List<@Nullable ByteSlice> get(List<ByteSlice> keys) {
        parts.lifetime().checkRunning();
        Map<ByteSlice, ByteSlice> found = HashMap.newHashMap(keys.size());
        for (ByteSlice key : keys) {
            ByteSlice own = parts.buffer().lastValueOf(key);
            if (own != null) {
                found.put(key, own);
            }
        }
        List<ByteSlice> missing = missing(keys, found);
        if (!missing.isEmpty() && view.isNewest()) {
            readNewest(missing, found);
            missing = missing(missing, found);
        }
        if (!missing.isEmpty()) {
            found.putAll(view.unvalidatedReader().getAll(missing, ValueBudget.unlimited()));
            missing = missing(missing, found);
        }
        if (!missing.isEmpty()) {
            Timestamp now = parts.services().oracle().next();
            // An own write keeps the attached keys of the version that an earlier statement read.
            // Without a row lock, another transaction may have deleted them since.
            Timestamp start = parts.lifetime().startedAt();
            Timestamp since =
                    start == null
                            ? view.earliestTimestamp()
                            : Timestamp.min(start, view.earliestTimestamp());
            for (ByteSlice key : missing) {
                export(new KeyRange(key, key.successor()), since, now, found::put);
            }
        }
        List<@Nullable ByteSlice> values = new ArrayList<>(keys.size());
        keys.forEach(key -> values.add(found.get(key)));
        return values;
    }

    /// See [StatementAccess#scanWithAttached].
    void scan(KeyRange range, BiConsumer<ByteSlice, ByteSlice> action) {
        parts.lifetime().checkRunning();
        export(range, view.timestamp(), view.timestamp(), action);
    }

    private static List<ByteSlice> missing(List<ByteSlice> keys, Map<ByteSlice, ByteSlice> found) {
        return keys.stream().filter(key -> !found.containsKey(key)).distinct().sorted().toList();
    }

    /// Reads without a timestamp, as the owner was read.
    private void readNewest(List<ByteSlice> keys, Map<ByteSlice, ByteSlice> found) {
        Services services = parts.services();
        List<@Nullable ByteSlice> values =
                SnapshotReader.newest(services.calls(), keys, services.oracle().lastSeen());
        parts.snapshots().countKeysRead(keys.size());
        for (int i = 0; values != null && i < values.size(); i++) {
            ByteSlice value = values.get(i);
            if (value != null) {
                found.put(keys.get(i), value);
            }
        }
    }

    /// Passes on each value that the keys of a range had between two timestamps.
    private void export(
            KeyRange range,
            Timestamp since,
            Timestamp until,
            BiConsumer<ByteSlice, ByteSlice> action) {
        VersionReader reader =
                new VersionReader(parts.services().calls(), parts.services().resolver());
        VersionQuery query = new VersionQuery(range, since, until, true, PAGE_BYTES);
        while (query != null) {
            Cancellation.check();
            VersionQuery.Result result = reader.read(query);
            for (VersionPage.Cursor each = result.page().cursor(); each.next(); ) {
                ByteSlice value = each.value();
                if (value != null) {
                    action.accept(each.key(), value);
                }
            }
            query = result.rest();
        }
    }
}
