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
    /// The writes to one key, in order: as one list, and by the batches that they come from.
    private record Writes(List<EngineBatch.Write> all, List<KeyWrites> batches) {
        /// Unlike `List.of()`, the empty list of `Collections` allocates no iterator.
        static final Writes NONE = new Writes(Collections.emptyList(), Collections.emptyList());
    }

    /// By user key.
    private final Map<ByteSlice, Writes> writes = new HashMap<>();

    void add(ByteSlice key, List<KeyWrites> later) {
        Writes earlier =
                writes.computeIfAbsent(
                        key, _ -> new Writes(new ArrayList<>(2), new ArrayList<>(1)));
        earlier.batches().addAll(later);
        later.forEach(batch -> earlier.all().addAll(batch.all()));
    }

    /// Returns whether a key of the range is written in a family.
    boolean hasAnyIn(KeyRange range, Family family) {
        return writes.keySet().stream()
                .filter(range::contains)
                .anyMatch(key -> of(key).stream().anyMatch(write -> write.family() == family));
    }

    /// Returns the value that a transaction puts into DEFAULT here; null if there is none.
    @Nullable ByteSlice value(ByteSlice key, Timestamp start) {
        for (EngineBatch.Write write : of(key)) {
            if (write.family() == Family.DEFAULT
                    && write.value() != null
                    && VersionKey.timestamp(write.key()).equals(start)) {
                return write.value();
            }
        }
        return null;
    }

    boolean has(ByteSlice key) {
        return !of(key).isEmpty();
    }

    /// The key's value in LOCK after these commits.
    @Nullable ByteSlice locks(ByteSlice key, @Nullable ByteSlice stored) {
        ByteSlice locks = stored;
        for (EngineBatch.Write write : of(key)) {
            if (write.family() == Family.LOCK) {
                locks = write.value();
            }
        }
        return locks;
    }

    /// The key's newest record that matches. Of two at one timestamp, the later write includes the earlier one.
    @Nullable Version find(ByteSlice key, Predicate<Version> matches) {
        Version newest = null;
        for (KeyWrites batch : writesOf(key).batches()) {
            for (Version version : batch.versions()) {
                if (matches.test(version)
                        && (newest == null || !newest.at().isAfter(version.at()))) {
                    newest = version;
                }
            }
        }
        return newest;
    }

    /// The [entry][NewestSection] of the key's newest PUT or DELETE up to a timestamp.
    ///
    /// @param stored the snapshot's answer, which is returned unless a change here is as new
    /// @param counts selects the changes here, by their encoded records
    @Nullable ByteSlice changeAt(
            ByteSlice key, Timestamp at, @Nullable ByteSlice stored, Predicate<ByteSlice> counts) {
        Timestamp newestAt = stored == null ? Timestamp.ZERO : NewestSection.commit(stored);
        ByteSlice newest = stored == null ? null : NewestSection.record(stored);
        boolean isStored = true;
        for (EngineBatch.Write write : of(key)) {
            ByteSlice record = write.value();
            if (write.family() == Family.WRITE && record != null && WriteRecord.isChange(record)) {
                Timestamp commit = VersionKey.timestamp(write.key());
                if (!commit.isAfter(at) && !commit.isBefore(newestAt) && counts.test(record)) {
                    newest =
                            newest != null && commit.equals(newestAt)
                                    ? rewritten(newest, record)
                                    : record;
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

    private List<EngineBatch.Write> of(ByteSlice key) {
        return writesOf(key).all();
    }

    private Writes writesOf(ByteSlice key) {
        return writes.isEmpty() ? Writes.NONE : writes.getOrDefault(key, Writes.NONE);
    }
}
