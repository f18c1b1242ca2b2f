package io.quorate.region.mvcc;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.region.api.EngineBatch;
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

/// The commits that an [MvccReader] shows on top of its snapshot. For one thread.
final class AssumedCommits {
    /// By user key: the writes to LOCK and WRITE, in order.
    private final Map<ByteSlice, List<EngineBatch.Write>> writes = new HashMap<>();

    void add(ByteSlice key, EngineBatch commit) {
        writes.computeIfAbsent(key, _ -> new ArrayList<>(2)).addAll(commit.writes());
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
        for (EngineBatch.Write write : of(key)) {
            ByteSlice record = write.value();
            if (write.family() == Family.WRITE && record != null) {
                Version version =
                        new Version(VersionKey.timestamp(write.key()), WriteRecord.decode(record));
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
    /// @param stored the snapshot's answer, which is returned unless there is a newer change here
    @Nullable ByteSlice changeAt(ByteSlice key, Timestamp at, @Nullable ByteSlice stored) {
        ByteSlice newest = stored;
        for (EngineBatch.Write write : of(key)) {
            ByteSlice record = write.value();
            if (write.family() == Family.WRITE && record != null && WriteRecord.isChange(record)) {
                Timestamp commit = VersionKey.timestamp(write.key());
                if (!commit.isAfter(at)
                        && (newest == null || commit.isAfter(NewestSection.commit(newest)))) {
                    newest = NewestSection.entry(commit, record);
                }
            }
        }
        return newest;
    }

    /// Unlike `List.of()`, the empty list of `Collections` allocates no iterator.
    private List<EngineBatch.Write> of(ByteSlice key) {
        List<EngineBatch.Write> found = writes.isEmpty() ? null : writes.get(key);
        return found == null ? Collections.emptyList() : found;
    }
}
