package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
import io.quorate.region.api.KeyRange;
import io.quorate.region.api.StorageEngine.Family;
import io.quorate.region.format.Version;
import io.quorate.region.format.VersionKey;
import io.quorate.region.format.WriteRecord;
import io.quorate.region.layout.NewestSection;
import io.quorate.tso.api.Timestamp;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The writes that an [MvccReader] shows on top of its snapshot: those of the log's tail, and then
/// the commits of decided locks. The snapshot may already have the first of them. For one thread.
final class AssumedCommits {
    /// By user key: the writes of each batch, in order.
    private final Map<ByteSlice, List<KeyWrites>> batches = new HashMap<>();

    void add(ByteSlice key, KeyWrites later) {
        if (!later.all().isEmpty()) {
            batches.computeIfAbsent(key, _ -> new ArrayList<>()).add(later);
        }
    }

    /// Returns whether a key of the range is written in a family.
    boolean hasAnyIn(KeyRange range, Family family) {
        return batches.keySet().stream()
                .filter(range::contains)
                .flatMap(key -> of(key).stream())
                .anyMatch(
                        batch -> batch.all().stream().anyMatch(write -> write.family() == family));
    }

    /// Returns the value that a transaction puts into DEFAULT here; null if there is none.
    @Nullable ByteSlice value(ByteSlice key, Timestamp start) {
        for (KeyWrites batch : of(key)) {
            for (EngineBatch.Write write : batch.all()) {
                if (write.family() == Family.DEFAULT
                        && write.value() != null
                        && VersionKey.timestamp(write.key()).equals(start)) {
                    return write.value();
                }
            }
        }
        return null;
    }

    boolean has(ByteSlice key) {
        return !of(key).isEmpty();
    }

    /// The key's value in LOCK after these commits.
    @Nullable ByteSlice locks(ByteSlice key, @Nullable ByteSlice stored) {
        List<KeyWrites> all = of(key);
        for (int i = all.size() - 1; i >= 0; i--) {
            List<EngineBatch.Write> writes = all.get(i).all();
            for (int j = writes.size() - 1; j >= 0; j--) {
                if (writes.get(j).family() == Family.LOCK) {
                    return writes.get(j).value();
                }
            }
        }
        return stored;
    }

    /// The key's newest record that matches. Of two at one timestamp, the later write includes the earlier one.
    @Nullable Version find(ByteSlice key, Predicate<Version> matches) {
        Version newest = null;
        // Later batches usually have newer records, so the predicate is rarely tested after a
        // match.
        List<KeyWrites> all = of(key);
        for (int i = all.size() - 1; i >= 0; i--) {
            List<Version> versions = all.get(i).versions();
            for (int j = versions.size() - 1; j >= 0; j--) {
                Version version = versions.get(j);
                if ((newest == null || version.at().isAfter(newest.at()))
                        && matches.test(version)) {
                    newest = version;
                }
            }
        }
        return newest;
    }

    /// The [entry][NewestSection] of the key's newest PUT or DELETE up to a timestamp.
    ///
    /// @param stored the snapshot's answer, which is returned unless a change here is as new
    /// @param counts selects the changes here
    @Nullable ByteSlice changeAt(
            ByteSlice key,
            Timestamp at,
            @Nullable ByteSlice stored,
            Predicate<WriteRecord> counts) {
        List<KeyWrites> all = of(key);
        if (all.isEmpty()) {
            return stored;
        }
        Timestamp newestAt = stored == null ? Timestamp.ZERO : NewestSection.commit(stored);
        ByteSlice newest = stored == null ? null : NewestSection.record(stored);
        boolean isStored = true;
        for (int i = 0; i < all.size(); i++) {
            List<KeyWrites.Change> changes = all.get(i).changes();
            for (int j = 0; j < changes.size(); j++) {
                KeyWrites.Change change = changes.get(j);
                Timestamp commit = change.version().at();
                if (!commit.isAfter(at)
                        && !commit.isBefore(newestAt)
                        && counts.test(change.version().record())) {
                    newest =
                            newest != null && commit.equals(newestAt)
                                    ? rewritten(newest, change.encoded())
                                    : change.encoded();
                    newestAt = commit;
                    isStored = false;
                }
            }
        }
        return isStored || newest == null ? stored : NewestSection.entry(newestAt, newest);
    }

    /// Combines two forms of one record. The later form may have more sharers, and the earlier one
    /// may have the value, which has then left DEFAULT.
    private static ByteSlice rewritten(ByteSlice earlier, ByteSlice later) {
        return WriteRecord.refersToValue(later) && !WriteRecord.refersToValue(earlier)
                ? WriteRecord.decode(later).withValue(WriteRecord.inlineValue(earlier, 0)).encode()
                : later;
    }

    /// Unlike `List.of()`, the empty list of `Collections` allocates no iterator.
    private List<KeyWrites> of(ByteSlice key) {
        return batches.isEmpty()
                ? Collections.emptyList()
                : batches.getOrDefault(key, Collections.emptyList());
    }
}
